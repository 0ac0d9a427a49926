# Labelled references, written before the matcher. A language model wrote and labelled them; no person checked them.
#
# `works` is what the stand-ins of Crossref and arXiv serve. The works are real, but written from a model's memory.
# Every id is made up (DOI prefix 10.5555, arXiv numbers from 90000), and the real service may not list the work.
# Do not cite from this file.
#
# A label says how a line stands to this catalogue; `work` is a work's `key`.
#   found      All that the line states is right. Case, accents, hyphens, British or American spelling, and a
#              subtitle, year or authors left out do not matter. The year of a listed preprint is right too.
#   differs    A reader can tell which work is meant, but what `differs` lists is wrong.
#   not-found  No work is meant. A shared author, year or subject alone does not make a match.
works:
  - {key: clocks, service: crossref, id: "10.5555/1000001", year: 1978, title: "Time, clocks, and the ordering of events in a distributed system",
     authors: [{given: Leslie, family: Lamport}]}
  - {key: generals, service: crossref, id: "10.5555/1000002", year: 1982, title: "The Byzantine Generals Problem",
     authors: [{given: Leslie, family: Lamport}, {given: Robert, family: Shostak}, {given: Marshall, family: Pease}]}
  - {key: weak-generals, service: crossref, id: "10.5555/1000003", year: 1983, title: "The Weak Byzantine Generals Problem",
     authors: [{given: Leslie, family: Lamport}]}
  - {key: agreement, service: crossref, id: "10.5555/1000004", year: 1980, title: "Reaching Agreement in the Presence of Faults",
     authors: [{given: Marshall, family: Pease}, {given: Robert, family: Shostak}, {given: Leslie, family: Lamport}]}
  - {key: parliament, service: crossref, id: "10.5555/1000005", year: 1998, title: "The part-time parliament",
     authors: [{given: Leslie, family: Lamport}]}
  - {key: paxos-simple, service: crossref, id: "10.5555/1000006", year: 2001, title: "Paxos Made Simple",
     authors: [{given: Leslie, family: Lamport}]}
  - {key: paxos-live, service: crossref, id: "10.5555/1000007", year: 2007, title: "Paxos made live: an engineering perspective",
     authors: [{given: Tushar D., family: Chandra}, {given: Robert, family: Griesemer}, {given: Joshua, family: Redstone}]}
  - {key: paxos-complex, service: crossref, id: "10.5555/1000008", year: 2015, title: "Paxos Made Moderately Complex",
     authors: [{given: Robbert, family: van Renesse}, {given: Deniz, family: Altınbüken}]}
  - {key: fast-paxos, service: crossref, id: "10.5555/1000009", year: 2006, title: "Fast Paxos",
     authors: [{given: Leslie, family: Lamport}]}
  - {key: flexible-paxos, service: arxiv, id: "1606.90010", year: 2016, title: "Flexible Paxos: Quorum intersection revisited",
     authors: [{given: Heidi, family: Howard}, {given: Dahlia, family: Malkhi}, {given: Alexander, family: Spiegelman}]}
  - {key: raft, service: crossref, id: "10.5555/1000011", year: 2014, title: "In Search of an Understandable Consensus Algorithm",
     authors: [{given: Diego, family: Ongaro}, {given: John, family: Ousterhout}]}
  - {key: paxos-raft, service: crossref, id: "10.5555/1000012", year: 2020, title: "Paxos vs Raft: have we reached consensus on distributed consensus?",
     authors: [{given: Heidi, family: Howard}, {given: Richard, family: Mortier}]}
  - {key: flp, service: crossref, id: "10.5555/1000013", year: 1985, title: "Impossibility of distributed consensus with one faulty process",
     authors: [{given: Michael J., family: Fischer}, {given: Nancy A., family: Lynch}, {given: Michael S., family: Paterson}]}
  - {key: partial-synchrony, service: crossref, id: "10.5555/1000014", year: 1988, title: "Consensus in the presence of partial synchrony",
     authors: [{given: Cynthia, family: Dwork}, {given: Nancy, family: Lynch}, {given: Larry, family: Stockmeyer}]}
  - {key: detectors, service: crossref, id: "10.5555/1000015", year: 1996, title: "Unreliable failure detectors for reliable distributed systems",
     authors: [{given: Tushar Deepak, family: Chandra}, {given: Sam, family: Toueg}]}
  - {key: weakest-detector, service: crossref, id: "10.5555/1000016", year: 1996, title: "The weakest failure detector for solving consensus",
     authors: [{given: Tushar Deepak, family: Chandra}, {given: Vassos, family: Hadzilacos}, {given: Sam, family: Toueg}]}
  - {key: pbft, service: crossref, id: "10.5555/1000017", year: 1999, title: "Practical Byzantine Fault Tolerance",
     authors: [{given: Miguel, family: Castro}, {given: Barbara, family: Liskov}]}
  - {key: pbft-recovery, service: crossref, id: "10.5555/1000018", year: 2002, title: "Practical byzantine fault tolerance and proactive recovery",
     authors: [{given: Miguel, family: Castro}, {given: Barbara, family: Liskov}]}
  - {key: hotstuff, service: crossref, id: "10.5555/1000019", year: 2019, title: "HotStuff: BFT Consensus with Linearity and Responsiveness",
     authors: [{given: Maofan, family: Yin}, {given: Dahlia, family: Malkhi}, {given: Michael K., family: Reiter}, {given: Guy Golan, family: Gueta}, {given: Ittai, family: Abraham}]}
  - {key: state-machine, service: crossref, id: "10.5555/1000020", year: 1990, title: "Implementing fault-tolerant services using the state machine approach: a tutorial",
     authors: [{given: Fred B., family: Schneider}]}
  - {key: snapshots, service: crossref, id: "10.5555/1000021", year: 1985, title: "Distributed snapshots: determining global states of distributed systems",
     authors: [{given: K. Mani, family: Chandy}, {given: Leslie, family: Lamport}]}
  - {key: linearizability, service: crossref, id: "10.5555/1000022", year: 1990, title: "Linearizability: a correctness condition for concurrent objects",
     authors: [{given: Maurice P., family: Herlihy}, {given: Jeannette M., family: Wing}]}
  - {key: cap, service: crossref, id: "10.5555/1000023", year: 2002, title: "Brewer's conjecture and the feasibility of consistent, available, partition-tolerant web services",
     authors: [{given: Seth, family: Gilbert}, {given: Nancy, family: Lynch}]}
  - {key: cap-later, service: crossref, id: "10.5555/1000024", year: 2012, title: "CAP twelve years later: How the \"rules\" have changed",
     authors: [{given: Eric, family: Brewer}]}
  - {key: session-guarantees, service: crossref, id: "10.5555/1000025", year: 1994, title: "Session guarantees for weakly consistent replicated data",
     authors: [{given: Douglas B., family: Terry}, {given: Alan J., family: Demers}, {given: Karin, family: Petersen}, {given: Mike J., family: Spreitzer}, {given: Marvin M., family: Theimer}, {given: Brent B., family: Welch}]}
  - {key: bayou, service: crossref, id: "10.5555/1000026", year: 1995, title: "Managing update conflicts in Bayou, a weakly connected replicated storage system",
     authors: [{given: Douglas B., family: Terry}, {given: Marvin M., family: Theimer}, {given: Karin, family: Petersen}, {given: Alan J., family: Demers}, {given: Mike J., family: Spreitzer}, {given: Carl H., family: Hauser}]}
  - {key: baseball, service: crossref, id: "10.5555/1000027", year: 2013, title: "Replicated data consistency explained through baseball",
     authors: [{given: Doug, family: Terry}]}
  - {key: eventually, service: crossref, id: "10.5555/1000028", year: 2009, title: "Eventually consistent",
     authors: [{given: Werner, family: Vogels}]}
  - {key: dynamo, service: crossref, id: "10.5555/1000029", year: 2007, title: "Dynamo: Amazon's highly available key-value store",
     authors: [{given: Giuseppe, family: DeCandia}, {given: Deniz, family: Hastorun}, {given: Madan, family: Jampani}, {given: Gunavardhan, family: Kakulapati}, {given: Avinash, family: Lakshman}, {given: Alex, family: Pilchin}, {given: Swaminathan, family: Sivasubramanian}, {given: Peter, family: Vosshall}, {given: Werner, family: Vogels}]}
  - {key: crdt, service: crossref, id: "10.5555/1000030", year: 2011, title: "Conflict-Free Replicated Data Types",
     authors: [{given: Marc, family: Shapiro}, {given: Nuno, family: Preguiça}, {given: Carlos, family: Baquero}, {given: Marek, family: Zawirski}]}
  - {key: json-crdt, service: crossref, id: "10.5555/1000031", year: 2017, title: "A Conflict-Free Replicated JSON Datatype",
     authors: [{given: Martin, family: Kleppmann}, {given: Alastair R., family: Beresford}]}
  - {key: delta-crdt, service: crossref, id: "10.5555/1000032", year: 2018, title: "Delta state replicated data types",
     authors: [{given: Paulo Sérgio, family: Almeida}, {given: Ali, family: Shoker}, {given: Carlos, family: Baquero}]}
  - {key: gossip, service: crossref, id: "10.5555/1000033", year: 2005, title: "Gossip-based aggregation in large dynamic networks",
     authors: [{given: Márk, family: Jelasity}, {given: Alberto, family: Montresor}, {given: Özalp, family: Babaoğlu}]}
  - {key: swim, service: crossref, id: "10.5555/1000034", year: 2002, title: "SWIM: scalable weakly-consistent infection-style process group membership protocol",
     authors: [{given: Abhinandan, family: Das}, {given: Indranil, family: Gupta}, {given: Ashish, family: Motivala}]}
  - {key: leases, service: crossref, id: "10.5555/1000035", year: 1989, title: "Leases: an efficient fault-tolerant mechanism for distributed file cache consistency",
     authors: [{given: Cary G., family: Gray}, {given: David R., family: Cheriton}]}
  - {key: broadcast, service: crossref, id: "10.5555/1000036", year: 2004, title: "Total order broadcast and multicast algorithms: Taxonomy and survey",
     authors: [{given: Xavier, family: Défago}, {given: André, family: Schiper}, {given: Péter, family: Urbán}]}
  - {key: contract-net, service: crossref, id: "10.5555/1000037", year: 1980, title: "The Contract Net Protocol: High-Level Communication and Control in a Distributed Problem Solver",
     authors: [{given: Reid G., family: Smith}]}
  - {key: intelligent-agents, service: crossref, id: "10.5555/1000038", year: 1995, title: "Intelligent agents: theory and practice",
     authors: [{given: Michael, family: Wooldridge}, {given: Nicholas R., family: Jennings}]}
  - {key: roadmap, service: crossref, id: "10.5555/1000039", year: 1998, title: "A Roadmap of Agent Research and Development",
     authors: [{given: Nicholas R., family: Jennings}, {given: Katia, family: Sycara}, {given: Michael, family: Wooldridge}]}
  - {key: agent-programming, service: crossref, id: "10.5555/1000040", year: 1993, title: "Agent-oriented programming",
     authors: [{given: Yoav, family: Shoham}]}
  - {key: teamwork, service: crossref, id: "10.5555/1000041", year: 1997, title: "Towards Flexible Teamwork",
     authors: [{given: Milind, family: Tambe}]}
  - {key: coalitions, service: crossref, id: "10.5555/1000042", year: 1998, title: "Methods for task allocation via agent coalition formation",
     authors: [{given: Onn, family: Shehory}, {given: Sarit, family: Kraus}]}
  - {key: allocation, service: crossref, id: "10.5555/1000043", year: 2004, title: "A Formal Analysis and Taxonomy of Task Allocation in Multi-Robot Systems",
     authors: [{given: Brian P., family: Gerkey}, {given: Maja J., family: Matarić}]}
  - {key: hungarian, service: crossref, id: "10.5555/1000044", year: 1955, title: "The Hungarian method for the assignment problem",
     authors: [{given: Harold W., family: Kuhn}]}
  - {key: experts, service: crossref, id: "10.5555/1000045", year: 2009, title: "Finding a team of experts in social networks",
     authors: [{given: Theodoros, family: Lappas}, {given: Kun, family: Liu}, {given: Evimaria, family: Terzi}]}
  - {key: networked, service: crossref, id: "10.5555/1000046", year: 2007, title: "Consensus and Cooperation in Networked Multi-Agent Systems",
     authors: [{given: Reza, family: Olfati-Saber}, {given: J. Alex, family: Fax}, {given: Richard M., family: Murray}]}
  - {key: switching, service: crossref, id: "10.5555/1000047", year: 2004, title: "Consensus Problems in Networks of Agents With Switching Topology and Time-Delays",
     authors: [{given: Reza, family: Olfati-Saber}, {given: Richard M., family: Murray}]}
  - {key: mas-learning, service: crossref, id: "10.5555/1000048", year: 2000, title: "Multiagent Systems: A Survey from a Machine Learning Perspective",
     authors: [{given: Peter, family: Stone}, {given: Manuela, family: Veloso}]}
  - {key: mas-survey, service: crossref, id: "10.5555/1000049", year: 2018, title: "Multi-Agent Systems: A Survey",
     authors: [{given: Ali, family: Dorri}, {given: Salil S., family: Kanhere}, {given: Raja, family: Jurdak}]}
  - {key: marl-survey, service: crossref, id: "10.5555/1000050", year: 2008, title: "A Comprehensive Survey of Multiagent Reinforcement Learning",
     authors: [{given: Lucian, family: Buşoniu}, {given: Robert, family: Babuška}, {given: Bart, family: De Schutter}]}
  - {key: marl-independent, service: crossref, id: "10.5555/1000051", year: 1993, title: "Multi-Agent Reinforcement Learning: Independent vs. Cooperative Agents",
     authors: [{given: Ming, family: Tan}]}
  - {key: markov-games, service: crossref, id: "10.5555/1000052", year: 1994, title: "Markov games as a framework for multi-agent reinforcement learning",
     authors: [{given: Michael L., family: Littman}]}
  - {key: tampuu, service: crossref, id: "10.5555/1000053", year: 2017, title: "Multiagent cooperation and competition with deep reinforcement learning",
     authors: [{given: Ardi, family: Tampuu}, {given: Tambet, family: Matiisen}, {given: Dorian, family: Kodelja}, {given: Ilya, family: Kuzovkin}, {given: Kristjan, family: Korjus}, {given: Juhan, family: Aru}, {given: Jaan, family: Aru}, {given: Raul, family: Vicente}]}
  - {key: tampuu-preprint, service: arxiv, id: "1506.90054", year: 2015, title: "Multiagent Cooperation and Competition with Deep Reinforcement Learning",
     authors: [{given: Ardi, family: Tampuu}, {given: Tambet, family: Matiisen}, {given: Dorian, family: Kodelja}, {given: Ilya, family: Kuzovkin}, {given: Kristjan, family: Korjus}, {given: Juhan, family: Aru}, {given: Jaan, family: Aru}, {given: Raul, family: Vicente}]}
  - {key: maddpg, service: arxiv, id: "1706.90055", year: 2017, title: "Multi-Agent Actor-Critic for Mixed Cooperative-Competitive Environments",
     authors: [{given: Ryan, family: Lowe}, {given: Yi, family: Wu}, {given: Aviv, family: Tamar}, {given: Jean, family: Harb}, {given: Pieter, family: Abbeel}, {given: Igor, family: Mordatch}]}
  - {key: communicate, service: arxiv, id: "1606.90056", year: 2016, title: "Learning to Communicate with Deep Multi-Agent Reinforcement Learning",
     authors: [{given: Jakob N., family: Foerster}, {given: Yannis M., family: Assael}, {given: Nando, family: de Freitas}, {given: Shimon, family: Whiteson}]}
  - {key: coma, service: crossref, id: "10.5555/1000057", year: 2018, title: "Counterfactual Multi-Agent Policy Gradients",
     authors: [{given: Jakob, family: Foerster}, {given: Gregory, family: Farquhar}, {given: Triantafyllos, family: Afouras}, {given: Nantas, family: Nardelli}, {given: Shimon, family: Whiteson}]}
  - {key: coma-preprint, service: arxiv, id: "1706.90058", year: 2017, title: "Counterfactual Multi-Agent Policy Gradients",
     authors: [{given: Jakob, family: Foerster}, {given: Gregory, family: Farquhar}, {given: Triantafyllos, family: Afouras}, {given: Nantas, family: Nardelli}, {given: Shimon, family: Whiteson}]}
  - {key: qmix, service: arxiv, id: "1806.90059", year: 2018, title: "QMIX: Monotonic Value Function Factorisation for Deep Multi-Agent Reinforcement Learning",
     authors: [{given: Tabish, family: Rashid}, {given: Mikayel, family: Samvelyan}, {given: Christian, family: Schroeder de Witt}, {given: Gregory, family: Farquhar}, {given: Jakob, family: Foerster}, {given: Shimon, family: Whiteson}]}
  - {key: generative, service: arxiv, id: "2306.90060", year: 2023, title: "Generative Agents: Interactive Simulacra of Human Behavior",
     authors: [{given: Joon Sung, family: Park}, {given: Joseph C., family: O'Brien}, {given: Carrie J., family: Cai}, {given: Meredith Ringel, family: Morris}, {given: Percy, family: Liang}, {given: Michael S., family: Bernstein}]}
  - {key: react, service: arxiv, id: "2206.90061", year: 2022, title: "ReAct: Synergizing Reasoning and Acting in Language Models",
     authors: [{given: Shunyu, family: Yao}, {given: Jeffrey, family: Zhao}, {given: Dian, family: Yu}, {given: Nan, family: Du}, {given: Izhak, family: Shafran}, {given: Karthik, family: Narasimhan}, {given: Yuan, family: Cao}]}
  - {key: debate, service: arxiv, id: "2306.90062", year: 2023, title: "Improving Factuality and Reasoning in Language Models through Multiagent Debate",
     authors: [{given: Yilun, family: Du}, {given: Shuang, family: Li}, {given: Antonio, family: Torralba}, {given: Joshua B., family: Tenenbaum}, {given: Igor, family: Mordatch}]}
  - {key: ferber, service: crossref, id: "10.5555/1000063", year: 1995, title: "Les systèmes multi-agents : vers une intelligence collective",
     authors: [{given: Jacques, family: Ferber}]}
references:
  - {label: found, work: clocks, differs: [], line: 'Lamport, L. (1978). Time, clocks, and the ordering of events in a distributed system. Communications of the ACM, 21(7), 558–565.'}
  - {label: found, work: generals, differs: [], line: '[1] L. Lamport, R. Shostak, and M. Pease, "The Byzantine generals problem," ACM TOPLAS, vol. 4, no. 3, pp. 382–401, 1982.'}
  - {label: found, work: raft, differs: [], line: '1. **"In Search of an Understandable Consensus Algorithm"** - Ongaro & Ousterhout, 2014'}
  - {label: found, work: paxos-simple, differs: [], line: '- Paxos Made Simple (Lamport 2001)'}
  - {label: found, work: paxos-live, differs: [], line: '- Chandra et al., *Paxos Made Live*, PODC 2007'}
  - {label: found, work: crdt, differs: [], line: '- Shapiro, Preguica, Baquero and Zawirski, "Conflict-free replicated data types", 2011'}
  - {label: found, work: pbft, differs: [], line: '- Castro et Liskov, « Practical Byzantine Fault Tolerance », OSDI, 1999'}
  - {label: found, work: pbft-recovery, differs: [], line: 'Castro, M., & Liskov, B. (2002). Practical Byzantine fault tolerance and proactive recovery. *ACM Transactions on Computer Systems*, 20(4).'}
  - {label: found, work: flp, differs: [], line: '- [Impossibility of Distributed Consensus with One Faulty Process](https://doi.org/10.5555/1000013) — Fischer, Lynch, Paterson (1985)'}
  - {label: found, work: maddpg, differs: [], line: '- Lowe et al. 2017, arXiv:1706.90055'}
  - {label: found, work: linearizability, differs: [], line: '- doi:10.5555/1000022'}
  - {label: found, work: tampuu-preprint, differs: [], line: '- Tampuu et al. (2015). Multiagent Cooperation and Competition with Deep Reinforcement Learning. arXiv preprint.'}
  - {label: found, work: tampuu, differs: [], line: '- **Multi-agent cooperation and competition with deep reinforcement learning** - Tampuu et al., 2017'}
  - {label: found, work: marl-survey, differs: [], line: '[7] L. Busoniu, R. Babuska and B. De Schutter, “A comprehensive survey of multiagent reinforcement learning,” IEEE Trans. SMC-C, 2008.'}
  - {label: found, work: ferber, differs: [], line: '- Ferber, J. (1995). *Les systèmes multi-agents : vers une intelligence collective*. InterEditions.'}
  - {label: found, work: contract-net, differs: [], line: '- see Smith''s "The Contract Net Protocol" (1980) for the bidding'}
  - {label: found, work: react, differs: [], line: '- [ReAct: Synergizing Reasoning and Acting in Language Models](https://arxiv.org/abs/2206.90061)'}
  - {label: found, work: networked, differs: [], line: 'Olfati-Saber R, Fax JA, Murray RM. Consensus and cooperation in networked multi-agent systems. Proc IEEE. 2007;95(1):215-233.'}
  - {label: found, work: paxos-complex, differs: [], line: '- Robbert van Renesse and Deniz Altinbuken. 2015. Paxos Made Moderately Complex. ACM Comput. Surv. 47, 3.'}
  - {label: found, work: eventually, differs: [], line: '* "Eventually Consistent" by Werner Vogels'}
  - {label: found, work: dynamo, differs: [], line: '- DeCandia et al. — Dynamo: Amazon’s Highly Available Key-value Store (SOSP 2007)'}
  - {label: found, work: qmix, differs: [], line: '- Rashid et al., "QMIX: Monotonic value function factorization for deep multi-agent reinforcement learning", 2018'}
  - {label: found, work: broadcast, differs: [], line: '- Voir « Total order broadcast and multicast algorithms » de Défago, Schiper et Urbán (2004)'}
  - {label: found, work: hungarian, differs: [], line: '3) Kuhn 1955: The Hungarian method for the assignment problem'}
  - {label: found, work: cap-later, differs: [], line: '- Brewer, E. (2012). CAP twelve years later: How the "rules" have changed. Computer, 45(2).'}
  - {label: differs, work: tampuu, differs: [title], line: '2. **"Multi-Agent Reinforcement Learning"** - Tampuu et al., 2017 '}
  - {label: differs, work: clocks, differs: [year], line: 'Lamport, L. (1987). Time, clocks, and the ordering of events in a distributed system. CACM.'}
  - {label: differs, work: raft, differs: [authors], line: '- **"In Search of an Understandable Consensus Algorithm"** - Lamport, 2014'}
  - {label: differs, work: raft, differs: [title], line: '- Ongaro & Ousterhout, "In Search of a Simple Consensus Algorithm", 2014'}
  - {label: differs, work: session-guarantees, differs: [year], line: '- Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 2013'}
  - {label: differs, work: session-guarantees, differs: [title], line: '- Terry et al. (1994). Session guarantees for eventually consistent data.'}
  - {label: differs, work: pbft, differs: [year], line: '[4] M. Castro and B. Liskov, "Practical Byzantine fault tolerance," in Proc. OSDI, 2009.'}
  - {label: differs, work: crdt, differs: [authors], line: '- Kleppmann, M. (2011). Conflict-free replicated data types. SSS.'}
  - {label: differs, work: flp, differs: [title], line: '- Fischer, Lynch et Paterson, « Impossibility of consensus with a faulty process », 1985'}
  - {label: differs, work: parliament, differs: [year], line: '- The Part-Time Parliament (Lamport 2008)'}
  - {label: differs, work: intelligent-agents, differs: [year, authors], line: '- Russell & Norvig, *Intelligent Agents: Theory and Practice*, 2003'}
  - {label: differs, work: maddpg, differs: [year], line: '- [Multi-Agent Actor-Critic for Mixed Cooperative-Competitive Environments](https://arxiv.org/abs/1706.90055), Lowe et al., 2020'}
  - {label: differs, work: hungarian, differs: [title], line: 'Kuhn, H. W. (1955). The Hungarian algorithm for assignment problems. Naval Research Logistics Quarterly.'}
  - {label: differs, work: detectors, differs: [authors], line: '[9] T. Chandra and N. Lynch, "Unreliable failure detectors for reliable distributed systems," JACM, 1996.'}
  - {label: differs, work: gossip, differs: [title, year], line: '- Jelasity et al., "Gossip-based aggregation in large networks", 2009'}
  - {label: differs, work: ferber, differs: [year], line: '- Ferber, « Les systèmes multi-agents : vers une intelligence collective », 2005'}
  - {label: differs, work: generative, differs: [title], line: '- Park et al. 2023, "Generative Agents: Interactive Simulations of Human Societies"'}
  - {label: differs, work: markov-games, differs: [authors], line: '* "Markov games as a framework for multi-agent reinforcement learning" by Richard Sutton (1994)'}
  - {label: differs, work: leases, differs: [title], line: '- Gray & Cheriton (1989). Lock timeouts in practice. doi:10.5555/1000035'}
  - {label: differs, work: experts, differs: [year], line: '- Lappas, Liu, Terzi — Finding a Team of Experts in Social Networks (KDD 2012)'}
  - {label: differs, work: coma, differs: [year], line: '- **Counterfactual Multi-Agent Policy Gradients** - Foerster et al., 2021'}
  - {label: differs, work: allocation, differs: [title], line: 'Gerkey, B. P., & Matarić, M. J. (2004). A taxonomy of task allocation in multi-agent systems. IJRR.'}
  - {label: differs, work: partial-synchrony, differs: [year], line: '- Dwork, Lynch and Stockmeyer, “Consensus in the Presence of Partial Synchrony”, JACM 1989'}
  - {label: differs, work: hotstuff, differs: [authors], line: '- Buterin et al. (2019), _HotStuff: BFT Consensus with Linearity and Responsiveness_'}
  - {label: differs, work: state-machine, differs: [title, year], line: '- Schneider 1993: Building fault-tolerant services with the state machine approach'}
  - {label: not-found, work: null, differs: [], line: '1. **"Distributed Consensus and Fault Tolerance"** - Lamport, 2019'}
  - {label: not-found, work: null, differs: [], line: '3. **"Session Management in Distributed Systems"** - Terry et al., 2013'}
  - {label: not-found, work: null, differs: [], line: 'Wooldridge, M. (2021). Orchestrating autonomous agents across software repositories. AI Review, 12(3), 1–29.'}
  - {label: not-found, work: null, differs: [], line: '[3] J. Chen and R. Patel, "Adaptive quorum selection for agent swarms," in Proc. ICDCS, 2020.'}
  - {label: not-found, work: null, differs: [], line: '- Raft Made Trivial (Henderson 2018)'}
  - {label: not-found, work: null, differs: [], line: '- Dupont et Lefèvre, « Coordination émergente des agents conversationnels », 2022'}
  - {label: not-found, work: null, differs: [], line: '- [Situational Intelligence for Multi-Agent Workflows](https://example.org/paper.pdf) — Novak (2024)'}
  - {label: not-found, work: null, differs: [], line: '- doi:10.5555/9999001'}
  - {label: not-found, work: null, differs: [], line: '- Okafor et al. 2023, arXiv:2301.99999'}
  - {label: not-found, work: null, differs: [], line: '- **"Byzantine Gossip for Issue Trackers"** - Castro & Liskov, 2005'}
  - {label: not-found, work: null, differs: [], line: '- Shapiro et al., *Event Sourcing at Planetary Scale*, 2016'}
  - {label: not-found, work: null, differs: [], line: '* "A Survey of Multi-Agent Session Recovery" by Anna Kowalska'}
  - {label: not-found, work: null, differs: [], line: 'Ongaro, D. (2014). Leader leases for geo-replicated message queues. USENIX ATC.'}
  - {label: not-found, work: null, differs: [], line: '- Moura, J. (2023). CrewAI: a formal theory of role-playing teams.'}
  - {label: not-found, work: null, differs: [], line: '- Müller & Søndergaard, "Entropy-based skill diversity in agent teams", AAMAS 2019'}
  - {label: not-found, work: null, differs: [], line: '[12] N. Lynch, “Consensus without communication,” J. ACM, vol. 58, 2011.'}
  - {label: not-found, work: null, differs: [], line: '- Zhang et al. — Deep Reinforcement Learning for Pull Request Scheduling (ICSE 2021)'}
  - {label: not-found, work: null, differs: [], line: '- Voir « Théorie des sessions réparties » de Ferber (2001)'}
  - {label: not-found, work: null, differs: [], line: '- Vogels 2015: Strong consistency considered harmful'}
  - {label: not-found, work: null, differs: [], line: 'Garcia M, Ito K. Task auctions in federated build systems. IEEE Softw. 2018;35(2):40-47.'}
  - {label: not-found, work: null, differs: [], line: '- see Tambe''s "Negotiation Under Token Budgets" (2024)'}
  - {label: not-found, work: null, differs: [], line: '- Rossi, F. (2017). The Venetian merchants problem. https://doi.org/10.5555/9999002'}
  - {label: not-found, work: null, differs: [], line: '- **Conflict-Free Agent Memory** - Nakamura et al., 2022'}
  - {label: not-found, work: null, differs: [], line: '- Jennings & Sycara, "Trust Metrics for Cross-Repository Bots", 1998'}
  - {label: not-found, work: null, differs: [], line: '- Alice Brandt and Omar Haddad. 2020. Failure Prediction in Distributed Agent Systems. In Proc. Middleware.'}
