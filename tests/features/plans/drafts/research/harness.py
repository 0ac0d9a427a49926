"""A sample text that cites academic papers."""

CITING = """\
## 📚 Références Académiques

### **Papers Fondamentaux**
1. **"Distributed Consensus and Fault Tolerance"** - Lamport, 2019
   - Raft consensus pour coordination agents
2. **"Multi-Agent Reinforcement Learning"** - Tampuu et al., 2017
3. **"Session Management in Distributed Systems"** - Terry et al., 2013

### **Implémentations Référence**
- **Apache Kafka** : Event streaming pour messaging
- **HashiCorp Raft** - HashiCorp, 2014
"""
