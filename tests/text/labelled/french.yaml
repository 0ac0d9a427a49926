- where: comment
  kind: pause
  text: |-
    Bon, je mets ce ticket en pause : tant que #14 n'est pas fusionnée, je n'ai aucun moyen d'essayer l'export sur de vraies factures.
  links: ['maybe this depends-on #14']
- where: comment
  kind: duplicate
  text: |-
    Doublon de #27, je ferme. Merci quand même pour la capture d'écran, je la recopie là-bas 🙂
  links: ['this duplicates #27']
- where: comment
  kind: question
  text: |-
    Tu es sûr que c'est bloqué par #8 ? Chez moi le calendrier des marées s'affiche très bien sans.
  links: ['mentions #8']
- where: comment
  kind: no-longer
  text: |-
    Mise à jour du lundi.

    Ce ticket ne dépend plus de #41 : on a trouvé une parade avec le cache local. Reste à écrire deux tests et à prévenir le support.
  links: ['mentions #41']
- where: comment
  kind: only-left
  text: |-
    Après relecture avec Inès, la liste a bien fondu : le certificat est arrivé ce matin, le nom de domaine est réservé, et on ne dépend plus que de #52.
  links: ['this depends-on #52']
- where: comment
  kind: other-items
  text: |-
    Pour info #19 attend toujours la validation juridique de #20, mais ça ne change rien pour nous ici.
  links: ['mentions #19', 'mentions #20']
- where: comment
  kind: mail-reply
  text: |-
    Bonjour,

    C’est bien noté. Cette demande est suspendue à la livraison de octo/signals#6, prévue jeudi.

    Cordialement,
    Hélène Marchetti
    Service exploitation

    Le mar. 4 févr. 2025 à 08:52, Yanis B. a écrit :
    > Est-ce que c’est toujours bloqué par #33 ?
    > Sinon je passe à #34.
  links: [this depends-on octo/signals#6]
- where: comment
  kind: typos
  text: |-
    dsl du retard, en fait sa depend de #61 et perso j'ai pas la main dessus
  links: ['this depends-on #61']
- where: comment
  kind: past
  text: |-
    Un peu d'histoire pour les nouveaux : au printemps on était coincés à cause de #5, puis le fournisseur a changé son API et le problème s'est évaporé tout seul.
  links: ['mentions #5']
- where: comment
  kind: no-link
  text: |-
    +1, même souci sur Firefox avec l'extension de traduction activée. En navigation privée ça passe.
  links: []
- where: comment
  kind: reverse
  text: |-
    Attention, #72 attend ce correctif pour partir en recette. Évitons de le laisser traîner jusqu'aux vacances.
  links: ['#72 depends-on this']
- where: comment
  kind: condition
  text: |-
    Si jamais l'équipe réseau refuse d'ouvrir le port, il faudra passer par LOCK#3, et là on sera bloqués jusqu'en septembre.
  links: [mentions LOCK#3]
- where: comment
  kind: closed-by
  text: |-
    La MR #38 ferme ce ticket, elle est en relecture chez Bastien.
  links: ['#38 closes this']
- where: comment
  kind: lookalike
  text: |-
    Le bouton reste bloqué en gris quand on clique deux fois. Ça me rappelle le menu dont parlait Samira dans #44, sauf qu'ici on peut en sortir avec Échap.
  links: ['mentions #44']
- where: comment
  kind: epic
  text: |-
    J'ai rangé ce ticket sous l'épopée #2, comme convenu à la rétro.
  links: ['this part-of #2']
- where: comment
  kind: none
  text: |-
    Aucune dépendance avec #66, les deux chantiers peuvent avancer en parallèle. J'ai vérifié avec Théo, qui avait un doute.
  links: ['mentions #66']
- where: comment
  kind: list
  text: |-
    État des lieux avant mes congés :

    - la maquette est validée ;
    - on attend #21 (traductions) et octo/ferry#13 (nouvelle grille tarifaire) ;
    - #22 n'est plus un problème, Malo a trouvé une solution.

    En cas d'urgence, voir avec lui.
  links: ['this depends-on #21', this depends-on octo/ferry#13, 'mentions #22']
- where: comment
  kind: quote
  text: |-
    > Bloqué par #30

    Plus maintenant, tu peux retirer la ligne de la description.
  links: []
- where: comment
  kind: plan-of-others
  text: |-
    Le comité voudrait qu'on rattache tout ça à LOCK#9 l'an prochain. Rien n'est acté, je le note juste pour mémoire.
  links: [mentions LOCK#9]
- where: comment
  kind: abbreviations
  text: |-
    cf. réu de ce matin : pb de droits sur le serveur => bloqué par LOCK#12. Je relance l'admin cet aprem.
  links: [this depends-on LOCK#12]
- where: comment
  kind: familiar
  text: |-
    tkt c'est pas urgent, prends plutôt #57 cette semaine 😅
  links: ['mentions #57']
- where: comment
  kind: address
  text: |-
    Impossible de cloturer avant que https://github.com/octo/ferry/pull/48 soit en production, car le format des billets change.
  links: [this depends-on octo/ferry#48]
- where: comment
  kind: address
  text: |-
    Marche à suivre détaillée par Ludivine ici : https://github.com/octo/ferry/issues/17#issuecomment-2093381
  links: [mentions octo/ferry#17]
- where: comment
  kind: other-site
  text: |-
    J'ai retrouvé l'échange d'origine, il est sur le forum des usagers : https://forum.exemple.fr/t/horaires-d-ete/812#12
    C'était déjà bloqué par le transporteur à l'époque.
  links: []
- where: comment
  kind: inline-code
  text: |-
    Pense à écrire `Bloqué par #4` en toutes lettres dans la description, sinon personne ne le verra sur le tableau.
  links: []
- where: comment
  kind: question
  text: |-
    Qqn sait si on doit attendre #70 avant de lancer la reprise des adhérents ?
  links: ['mentions #70']
- where: comment
  kind: prerequisite
  text: |-
    Je confirme que c'est un préalable à #83 : sans numéro de quai, pas d'affichage en gare.
  links: ['#83 depends-on this']
- where: comment
  kind: struck
  text: |-
    ~~Bloqué par #15~~ Bloqué par #16, je m'étais trompée de ligne dans le tableau.
  links: ['this depends-on #16']
- where: comment
  kind: hearsay
  text: |-
    D'après Quentin il y aurait un rapport avec #29. Je n'ai pas vérifié, je vous le livre tel quel.
  links: ['mentions #29']
- where: comment
  kind: not-duplicate
  text: |-
    Je rouvre : non, ce n'est pas un doublon de #35. Là-bas c'est l'import qui plante, ici c'est l'impression des badges.
  links: ['mentions #35']
- where: comment
  kind: reverse
  text: |-
    On garde celui-ci, il est plus complet. #46 en est un doublon, je m'occupe de prévenir son auteur.
  links: ['#46 duplicates this']
- where: comment
  kind: other-items
  text: |-
    Ménage de rentrée, mes notes en vrac : #10 fait doublon avec #11, et #12 peut partir à la corbeille. Ici je ne touche à rien.
  links: ['mentions #10', 'mentions #11', 'mentions #12']
- where: comment
  kind: long-sentence
  text: |-
    Comme on en a longuement parlé hier avec les responsables de ligne, et même si ça n’enchante personne, la refonte dont il est question ici, qui est bloquée depuis quinze jours par #74 à cause d’une sombre histoire de fuseaux horaires, ne pourra pas être montrée au salon.
  links: ['this depends-on #74']
- where: comment
  kind: habit
  text: |-
    En général on attend d'avoir deux relectures, regarde comment on a procédé pour #3.
  links: ['mentions #3']
- where: comment
  kind: coordinates
  text: |-
    Pour clarifier les rôles : ce ticket coordonne LOCK#5 et LOCK#6, on n'écrit aucun code ici.
  links: [this coordinates LOCK#5, this coordinates LOCK#6]
- where: comment
  kind: moved
  text: |-
    Merci @lou-perrin ! Je reporte la question des polices dans #77 pour ne pas tout mélanger.
  links: ['mentions #77']
- where: comment
  kind: idiom
  text: |-
    Toujours rien de neuf de notre côté, on est suspendus à LOCK#22 🥲
  links: [this depends-on LOCK#22]
- where: comment
  kind: not-blocking
  text: |-
    Pas bloquant pour #58, ils peuvent livrer sans nous.
  links: ['mentions #58']
- where: comment
  kind: plural
  text: |-
    Les deux moitiés de cette demande, l'écran comme le courrier, sont bloquées par octo/ferry#31.
  links: [this depends-on octo/ferry#31]
- where: comment
  kind: table-others
  text: |-
    Récap du point d'équipe :

    | Ticket | État | Qui |
    |---|---|---|
    | #23 | bloqué par #24 | Aïcha |
    | #25 | terminé | Rémi |

    Le nôtre passe au sprint 9.
  links: ['mentions #23', 'mentions #24', 'mentions #25']
- where: comment
  kind: hypothesis
  text: |-
    Imaginons qu'on dépende de octo/signals#18 : il faudrait compter trois semaines de plus. Je préfère qu'on s'en passe.
  links: [mentions octo/signals#18]
- where: comment
  kind: sub-task
  text: |-
    C'est une sous-tache de #1, qqun peut mettre le lien de parenté dans le tableau svp ? moi j'ai pas les droits
  links: ['this part-of #1']
- where: comment
  kind: unblocked
  text: |-
    C'est bon, #68 est passée, plus rien ne nous retient ! Je m'y remets demain matin ☕
  links: ['mentions #68']
- where: comment
  kind: progress
  text: |-
    Avancement : 80 %. Les 20 % restants nécessitent #39 (accès au bac à sable de la banque).
  links: ['this depends-on #39']
- where: comment
  kind: colour
  text: |-
    Le bleu attendu est le #1A4F8B, pas le #1A4F9B. Vu avec la charte, page 12.
  links: []
- where: comment
  kind: lookalike
  text: |-
    J'en profite pour corriger les fautes du guide en même temps que je relis #63, ça m'évitera de refaire les captures.
  links: ['mentions #63']
- where: comment
  kind: feeds
  text: |-
    Petit rappel d'architecture : ce flux alimente octo/signals#40, donc toute colonne renommée sans prévenir casse leur tableau de bord.
  links: [this feeds octo/signals#40]
- where: comment
  kind: except
  text: |-
    Plus rien ne nous bloque, sauf #86.
  links: ['this depends-on #86']
- where: comment
  kind: mixed-blocked
  text: |-
    Je suis blocked by #18 sur ce ticket, la CI est rouge depuis ce matin et j'ai pas le temps de debug.
  links: ['this depends-on #18']
- where: comment
  kind: mixed-duplicate
  text: |-
    Closing as duplicate of #47. Désolé pour le bruit !
  links: ['this duplicates #47']
- where: comment
  kind: mixed-follow-up
  text: |-
    LGTM pour le wording. Par contre tout ce qui est dark mode, c'est dans #53 que ça se discute, let's keep this one short.
  links: ['mentions #53']
- where: comment
  kind: mixed-unblocked
  text: |-
    Not blocked anymore, le hotfix de #6 est en prod depuis hier soir 🎉
  links: ['mentions #6']
- where: comment
  kind: mixed-waiting
  text: |-
    Quick update: still waiting on octo/ferry#62, leur release a glissé à mardi. Je vous ping dès que c’est live.
  links: [this depends-on octo/ferry#62]
- where: comment
  kind: mixed-question
  text: |-
    Is this really part of #13? Dans le board c'est rangé avec les divers, du coup je suis un peu lost.
  links: ['mentions #13']
- where: comment
  kind: mixed-sub-issue
  text: |-
    FYI c'est devenu une sub-issue de LOCK#30, le scope a été coupé en deux vendredi pendant le grooming.
  links: [this part-of LOCK#30]
- where: comment
  kind: mixed-similar
  text: |-
    @tom can you have a look? La stacktrace ressemble un peu à celle de #80, mais le timeout vient d'un autre service.
  links: ['mentions #80']
- where: comment
  kind: mixed-short
  text: |-
    TL;DR: needs #9 first. Le reste de mon pavé, c'est du détail d'implé.
  links: ['this depends-on #9']
- where: comment
  kind: mixed-mail
  text: |-
    Hi all,

    OK pour moi, on ship vendredi.

    Cheers,
    Maud

    On Thu, Mar 6, 2025 at 5:21 PM Karim wrote:
    > heads up, this is blocked by #26
    > on fait quoi ?
  links: []
- where: comment
  kind: mixed-closed-by
  text: |-
    #51 fixes this, j'attends juste le go de la QA pour merger.
  links: ['#51 closes this']
- where: comment
  kind: mixed-others
  text: |-
    For the record, vu que la question revient à chaque daily : #32 depends on #31, pas l'inverse. Rien à voir avec notre sujet de cookies.
  links: ['mentions #32', 'mentions #31']
- where: issue
  kind: field-tight
  text: |-
    Bloqué par: #11
    Épopée: #4
    Priorité: haute
  links: ['this depends-on #11', 'this part-of #4']
- where: issue
  kind: field-bold
  text: |-
    Permettre au guichet de rembourser une traversée annulée sans repasser par le siège.

    **Dépend de :** LOCK#14, LOCK#15
    **Estimation :** 3 jours
  links: [this depends-on LOCK#14, this depends-on LOCK#15]
- where: issue
  kind: template
  text: |-
    ## Description du problème
    Les étiquettes de colis sortent à l'envers sur l'imprimante du dépôt de Brest.

    ## Étapes pour reproduire
    1. Ouvrir une expédition
    2. Cliquer sur « Imprimer »
    3. Se tordre le cou

    ## Tickets liés
    - Bloqué par : aucun
    - Bloque : #29
    - Voir aussi : #30
  links: ['#29 depends-on this', 'mentions #30']
- where: issue
  kind: sub-tasks
  text: |-
    Chantier accessibilité 2025

    Sous-tâches :
    - [x] #31 contrastes
    - [ ] #32 navigation au clavier
    - [ ] #33 lecteurs d'écran

    Référent : Noé
  links: ['#31 part-of this', '#32 part-of this', '#33 part-of this']
- where: issue
  kind: no-link
  text: |-
    Bonjour, quand je tape une adresse avec un « ï » (par exemple Saint-Aloïs), la recherche ne renvoie rien du tout. Sans le tréma ça marche. Version 4.2 sous Linux.
  links: []
- where: issue
  kind: origin
  text: |-
    Suite à l’échange avec les archivistes dans #40, voici une proposition de plan de classement à trois niveaux. Les cotes actuelles sont conservées, on ajoute seulement un préfixe par fonds.
  links: ['mentions #40']
- where: issue
  kind: user-story
  text: |-
    En tant que capitaine
    Je veux recevoir la météo du lendemain avant 18 h
    Afin de décider si la navette de l’île part ou non

    Ce récit fait partie de octo/ferry#3.
  links: [this part-of octo/ferry#3]
- where: issue
  kind: table
  text: |-
    | Champ | Valeur |
    |---|---|
    | Responsable | Gwenaëlle |
    | Bloquée par | #55 |
    | Échéance | fin mai |

    Remplacer la sonde du bassin 2, qui relève 41 °C en plein hiver.
  links: ['this depends-on #55']
- where: issue
  kind: html-comment
  text: |-
    <!-- Indiquez ici les dépendances, par exemple : Dépend de #12 -->
    **Dépendances :** néant

    **Besoin :** pouvoir trier les partitions par tonalité.
  links: []
- where: issue
  kind: formal-denial
  text: |-
    Il convient de préciser que la présente demande n’est subordonnée à aucun autre ticket, pas même à LOCK#8. Elle peut donc être instruite dès réception.
  links: [mentions LOCK#8]
- where: issue
  kind: formal
  text: |-
    La présente évolution est subordonnée à l’achèvement de LOCK#17 et ne saurait être engagée auparavant. Le service des marchés en a été informé par courrier.
  links: [this depends-on LOCK#17]
- where: issue
  kind: no-accents
  text: |-
    La camera ne s'ouvre pas sur les telephones recents (ecran noir puis retour a l'accueil).
    Necessite #64, la mise a jour du SDK.
  links: ['this depends-on #64']
- where: issue
  kind: abbreviations
  text: |-
    dépend. : #7 / #8
    resp. : Olivia
    date : à voir

    Passer le relevé des compteurs d'eau de mensuel à hebdo.
  links: ['this depends-on #7', 'this depends-on #8']
- where: issue
  kind: open-questions
  text: |-
    Ouvrir les inscriptions à la cantine dès juin au lieu de fin août.

    Questions ouvertes :
    - faut-il attendre octo/signals#25 ?
    - qui prévient les écoles ?
    - et les enfants qui déménagent ?
  links: [mentions octo/signals#25]
- where: issue
  kind: field-rare
  text: |-
    Service de géocodage des arrêts

    Utilise : octo/ferry#20
    Alimente : #43
    Langage : Go
  links: [this uses octo/ferry#20, 'this feeds #43']
- where: issue
  kind: regression
  text: |-
    Depuis #59, le graphique des ventes commence le dimanche au lieu du lundi. Toutes les moyennes hebdomadaires sont décalées, la direction commerciale s'arrache les cheveux.
  links: ['mentions #59']
- where: issue
  kind: epic-prose
  text: |-
    Troisième volet de l'épopée #5 : après la saisie et le contrôle, on s'attaque à l'archivage des procès-verbaux.
  links: ['this part-of #5']
- where: issue
  kind: code-block
  text: |-
    Le traitement de nuit ne rend jamais la main. Dernières lignes du journal :

    ```
    02:14:07 INFO  file 3 : en attente de #12
    02:14:07 ERREUR tâche bloquée par #13, nouvel essai dans 60 s
    ```

    Redémarrer la machine règle le souci pour deux ou trois jours.
  links: []
- where: issue
  kind: lookalike
  text: |-
    La liste des passagers contient des doublons depuis l'import décrit dans #36. On en a compté 214 rien que pour la journée de samedi.
  links: ['mentions #36']
- where: issue
  kind: reverse
  text: |-
    Ajouter un identifiant stable à chaque œuvre de la collection.

    Doit être livré avant #49, qui en a besoin pour générer les cartels.
  links: ['#49 depends-on this']
- where: issue
  kind: condition
  text: |-
    Traduire les messages d'alerte en breton et en occitan. Si #78 est abandonné, ce ticket devient sans objet et on pourra le fermer.
  links: ['mentions #78']
  debatable: 'the issue only makes sense with #78, some would read a dependency'
- where: issue
  kind: long-sentence
  text: |-
    Quand un abonné change de commune en cours d’année, sa réduction saute ; la correction, que la régie réclame depuis des mois et que nous avions promise pour l’automne, a besoin de #85 pour fonctionner, sans quoi on ne ferait que déplacer l’erreur d’une zone à l’autre.
  links: ['this depends-on #85']
- where: issue
  kind: brackets
  text: |-
    Refaire la page d'acceuil du musée (bloquer par #67, les photos sont pas libre de droit)
  links: ['this depends-on #67']
- where: issue
  kind: past
  text: |-
    Contexte : l'an dernier, cette fonction attendait #18. C'est livré depuis janvier, on peut donc démarrer quand on veut.

    À prévoir : deux jours de dev, une journée de recette avec les infirmières.
  links: ['mentions #18']
- where: issue
  kind: markdown-links
  text: |-
    Afficher le prix par véhicule dès la recherche.

    Dépend de [la refonte des tarifs](https://github.com/octo/ferry/issues/52) et de [l'API des quais](https://github.com/octo/ferry/pull/53).
    Maquettes : https://maquettes.exemple.fr/f/981
  links: [this depends-on octo/ferry#52, this depends-on octo/ferry#53]
- where: issue
  kind: other-site
  text: |-
    Mettre à jour le fond de carte cadastral.

    Dépend de [#45](https://gitlab.exemple.org/mairie/sig/-/issues/45), côté mairie.
  links: []
- where: issue
  kind: heading-list
  text: |-
    Installer le poste de caisse de la boutique

    Prérequis
    ---------
    * LOCK#41
    * un écran tactile
    * les accès VPN de la vendeuse
  links: [this depends-on LOCK#41]
- where: issue
  kind: see-also
  text: |-
    Le glossaire mélange « quai », « poste » et « embarcadère ». Choisir un seul mot et s'y tenir partout.
    Voir également #2, #3 et octo/signals#4, où la question s'est déjà posée.
  links: ['mentions #2', 'mentions #3', mentions octo/signals#4]
- where: issue
  kind: edit
  text: |-
    **Édit :** c'est un doublon de #9, désolée, la recherche ne m'avait rien sorti.

    ---

    Le son coupe au bout de dix minutes quand l'écran se met en veille. Tablette de 2021, casque filaire.
  links: ['this duplicates #9']
- where: issue
  kind: comparison
  text: |-
    Contrairement à #50, il ne s'agit pas ici de changer le calcul des points mais seulement leur affichage sur la carte de fidélité.
  links: ['mentions #50']
- where: issue
  kind: emoji-fields
  text: |-
    🚧 Bloqué par #24
    👪 Parent : #20
    🔗 Lié à #26
  links: ['this depends-on #24', 'this part-of #20', 'mentions #26']
- where: issue
  kind: coordinates
  text: |-
    Ticket de pilotage pour la fête du port. Il coordonne #60, #61 et octo/signals#12 ; le détail technique reste dans chacun d'eux.

    Point hebdo le mercredi à 14 h.
  links: ['this coordinates #60', 'this coordinates #61', this coordinates octo/signals#12]
- where: issue
  kind: lookalike
  text: |-
    Le programme attend indéfiniment un verrou sur la table des réservations. J'ai collé la trace complète dans #37 parce qu'elle était trop longue pour ici.
  links: ['mentions #37']
- where: issue
  kind: nothing-without
  text: |-
    Deuxième campagne d'essais du moteur hybride. Rien ne démarre sans #71 : il nous faut le banc, et il est encore en caisse à Saint-Nazaire.
  links: ['this depends-on #71']
- where: issue
  kind: out-of-scope
  text: |-
    Objectif : réduire le poids des pages de 30 %.
    Hors périmètre : #14, #15
    Mesure : médiane sur un mois, réseau 3G
  links: ['mentions #14', 'mentions #15']
- where: issue
  kind: parent-children
  text: |-
    Ticket parent: LOCK#1
    Tickets enfants: #81, #82
  links: [this part-of LOCK#1, '#81 part-of this', '#82 part-of this']
- where: issue
  kind: field-denial
  text: |-
    Bloqué par : rien du tout (le mois dernier c'était #48)
    Charge : S
    Envoyer un texto au parent quand le car a plus de dix minutes de retard.
  links: ['mentions #48']
- where: issue
  kind: integrates
  text: |-
    Ce connecteur intègre octo/signals#33 au poste de pilotage, pour que l’officier de quart n’ait plus qu’un seul écran à surveiller.
  links: [this integrates octo/signals#33]
- where: issue
  kind: wrong-belief
  text: |-
    Farida pensait qu'on dépendait de #75. Après essai, pas du tout : la lenteur vient du disque, il est plein à 98 %.
  links: ['mentions #75']
- where: issue
  kind: no-link
  text: |-
    Idée en passant : un mode « gros caractères » pour les bornes du hall. Ma grand-mère n'arrive pas à lire les horaires et je suppose qu'elle n'est pas la seule. Je veux bien m'en charger si quelqu'un me montre où sont les styles.
  links: []
- where: issue
  kind: letter
  text: |-
    Madame, Monsieur,

    Nous souhaitons que les convocations d’examen soient envoyées par voie électronique. À ce jour, notre demande reste tributaire de #88, faute de quoi les adresses des candidats libres ne sont pas connues.

    Veuillez agréer nos salutations distinguées.
    Le secrétariat du lycée
  links: ['this depends-on #88']
- where: issue
  kind: field-na
  text: |-
    Tickets en rapport : #21
    Dépendances : N/A
    Navigateur : Safari 17
    Ce qui se passe : le curseur saute à la fin du champ à chaque lettre tapée.
  links: ['mentions #21']
- where: issue
  kind: implements
  text: |-
    Ce ticket met en œuvre LOCK#10 pour les trois agences du Sud. Le Nord suivra après l’inventaire.
  links: [this implements LOCK#10]
- where: issue
  kind: mixed-template
  text: |-
    ## Context
    Le webhook de paiement part deux fois quand le client refresh la page.

    ## Dependencies
    - #28 (must be merged first)
    - côté infra : RAS

    ## Acceptance criteria
    Un seul appel par commande, même en cas de retry.
  links: ['this depends-on #28']
- where: issue
  kind: mixed-story
  text: |-
    As a user, je veux pouvoir masquer les notifs du week-end sans couper celles de l’astreinte.

    Related: #34
  links: ['mentions #34']
- where: issue
  kind: mixed-fields
  text: |-
    Blocked by: LOCK#25
    Owner: équipe paiement
    Deadline: fin de sprint, grand max
  links: [this depends-on LOCK#25]
- where: issue
  kind: mixed-bug
  text: |-
    Expected: le panier garde les articles après le login
    Actual: panier vide 😭
    Note : it's not the same bug as #56, là on est bien sur la même session.
  links: ['mentions #56']
- where: issue
  kind: mixed-epic
  text: |-
    Epic: #10
    Story points: 5

    En gros il faut refacto le service de mailing pour que le marketing arrête de nous demander des one-shots.
  links: ['this part-of #10']
- where: issue
  kind: mixed-open
  text: |-
    Migrer le design system vers les nouveaux tokens.

    TBD : est-ce que ça dépend de #69 ou pas ? To be discussed au prochain weekly.
  links: ['mentions #69']
- where: issue
  kind: mixed-subtasks
  text: |-
    Onboarding des nouveaux vendeurs, step by step.

    Subtasks:
    - #73 côté front
    - #74 côté back

    Out of scope : #75, on verra au Q4.
  links: ['#73 part-of this', '#74 part-of this', 'mentions #75']
- where: issue
  kind: mixed-no-link
  text: |-
    Feature request: un dry-run pour le script de purge. J'ai failli drop la base de staging hier, c'était un peu chaud.
  links: []
- where: issue
  kind: mixed-feeds
  text: |-
    Benchmark des trois moteurs de recherche. This feeds octo/ferry#44, donc il nous faut des chiffres propres et pas juste un feeling.
  links: [this feeds octo/ferry#44]
- where: issue
  kind: mixed-past
  text: |-
    Was blocked by #17, c'est réglé depuis la dernière release. Ready for dev, qui veut le prendre ?
  links: ['mentions #17']
- where: pull
  kind: french-close
  text: |-
    Ferme #13.

    Le compteur de places libres tient maintenant compte des vélos. J'ai aussi renommé deux variables qui prêtaient à confusion.
  links: ['this closes #13']
- where: pull
  kind: keyword
  text: |-
    Closes #42

    Ajoute la pagination sur la liste des donateurs, 50 par page. Captures avant/après dans le premier commentaire.
  links: ['this closes #42']
- where: pull
  kind: keyword-comma
  text: |-
    Nettoyage des gabarits de courrier : entêtes, pieds de page, civilités.

    Fixes #21, #22
  links: ['this closes #21', 'mentions #22']
- where: pull
  kind: french-fix
  text: |-
    Corrige #65 : la TVA était arrondie ligne par ligne au lieu de l'être sur le total.
  links: ['this closes #65']
- where: pull
  kind: not-yet
  text: |-
    Pose les fondations du nouveau moteur de règles, sans rien brancher pour l'instant. Ne règle pas encore #16, merci de laisser le ticket ouvert après la fusion.
  links: ['mentions #16']
- where: pull
  kind: order
  text: |-
    A fusionner aprés #54 sinon les migrations se marche dessus
  links: ['this depends-on #54']
- where: pull
  kind: implements
  text: |-
    Implémente LOCK#19 (double authentification pour les comptes du personnel soignant).

    Points à regarder de près :
    - la durée de vie du code
    - le message en cas d’échec
  links: [this implements LOCK#19]
- where: pull
  kind: keyword-by-chance
  text: |-
    Tableau des résultats : passage aux entêtes fixes #41
  links: ['this closes #41']
- where: pull
  kind: keyword-lookalike
  text: |-
    Les largeurs de colonnes sont désormais fixes, comme demandé par l'équipe paie dans #42. Sur petit écran on garde le défilement horizontal.
  links: ['mentions #42']
- where: pull
  kind: template
  text: |-
    ### Type de changement
    - [x] Correction
    - [ ] Nouveauté
    - [ ] Documentation

    ### Ticket
    Résout #87

    ### Dépendances
    En atente de octo/signals#2

    ### Comment tester
    Brancher un capteur, le débrancher, vérifier que l'alarme s'arrête.
  links: ['this closes #87', this depends-on octo/signals#2]
- where: pull
  kind: no-link
  text: |-
    Montée de version de la bibliothèque de cartes. Pas de ticket associé, c'est l'entretien du trimestre.
  links: []
- where: pull
  kind: revert
  text: |-
    Annule #26, qui faisait planter l'appli au démarrage chez tous ceux dont le téléphone est réglé en arabe.
  links: ['mentions #26']
- where: pull
  kind: stacked
  text: |-
    Empilée sur #50 : ne relisez que le dernier commit, et ne fusionnez pas celle-ci en premier.
  links: ['this depends-on #50']
- where: pull
  kind: replaces
  text: |-
    Remplace #39, dont la branche était devenue impossible à rebaser. Même contenu, historique plus propre.
  links: ['mentions #39']
- where: pull
  kind: unblocks
  text: |-
    Expose enfin l'heure d'arrivée estimée dans l'API publique. Ça débloque #76 et #77 🚀
  links: ['#76 depends-on this', '#77 depends-on this']
- where: pull
  kind: independent
  text: |-
    Inspirée de #6, sans en dépendre : les deux peuvent être fusionnées dans n’importe quel ordre.
  links: ['mentions #6']
- where: pull
  kind: keyword-colon
  text: |-
    resolve: #12

    Les noms de famille à particule (de, du, von…) sont maintenant triés correctement dans l'annuaire.
  links: ['this closes #12']
- where: pull
  kind: list
  text: |-
    Petites choses du vendredi :
    - fix #3 libellé tronqué
    - fix #4 accent perdu dans le nom du fichier
    - menu un peu plus aéré (#5)
  links: ['this closes #3', 'this closes #4', 'mentions #5']
- where: pull
  kind: question
  text: |-
    Supprime l'ancien écran de connexion. Question pour les relecteurs : est-ce qu'on peut fermer #62 dans la foulée, ou le support en a-t-il encore besoin ?
  links: ['mentions #62']
- where: pull
  kind: address
  text: |-
    Clôt https://github.com/octo/ferry/issues/8

    La sirène de brume ne se déclenche plus par temps clair.
  links: [this closes octo/ferry#8]
- where: pull
  kind: html-comment
  text: |-
    <!-- Pensez à lier le ticket : Closes #1 -->

    Correction d'une coquille dans le guide d'installation (« dépot » → « dépôt »).
  links: []
- where: pull
  kind: uses
  text: |-
    Signature des bordereaux de livraison. Cette PR utilise octo/ferry#36 pour l'horodatage, plutôt que de refaire le calcul chez nous.
  links: [this uses octo/ferry#36]
- where: pull
  kind: tested-with
  text: |-
    Évite un double envoi du reçu fiscal. Testé à la main avec la branche de #70, sur le compte de démonstration.
  links: ['mentions #70']
- where: pull
  kind: part-of
  text: |-
    Cette PR fait partie du chantier #80. Elle ne contient que le déplacement de fichiers, aucune ligne de logique ne change (promis).
  links: ['this part-of #80']
- where: pull
  kind: keyword-apart
  text: |-
    On ne fix pas #44 ici, on ajoute seulement de quoi comprendre d'où ça vient : un journal plus bavard et un compteur d'échecs.
  links: ['mentions #44']
- where: pull
  kind: anglicism
  text: |-
    Retire le carrousel dont personne ne voulait, et je close #90 au passage.
  links: ['this closes #90']
- where: pull
  kind: do-not-merge
  text: |-
    ⚠️ Ne pas fusionner avant LOCK#33 ⚠️

    Coupe l'accès à l'ancien serveur de fichiers. Une fois parti, pas de retour en arrière.
  links: [this depends-on LOCK#33]
- where: pull
  kind: same-approach
  text: |-
    Même démarche que #7, mais pour les modules de stock et de transport : on remplace les dates en texte par de vraies dates.
  links: ['mentions #7']
- where: pull
  kind: several
  text: |-
    Corrige #58 et #59. Peut-être aussi #60, à confirmer par le support quand la version sera chez eux.
  links: ['this closes #58', 'this closes #59', 'mentions #60']
- where: pull
  kind: mixed-keyword-denial
  text: |-
    Heads up: this doesn't fix #11, ça ne fait que logger l'erreur proprement au lieu de l'avaler.
  links: ['this closes #11']
- where: pull
  kind: mixed-template
  text: |-
    **What:** nouveau cache pour les pages produit
    **Why:** on prend 2 s de latence à chaque cold start
    **Depends on:** #45 (still in draft)
    **Risque :** faible, tout est derrière un feature flag
  links: ['this depends-on #45']
- where: pull
  kind: mixed-follow-up
  text: |-
    Follow-up de #33, small cleanup : je vire les console.log que j'avais oubliés, shame on me.
  links: ['mentions #33']
- where: pull
  kind: mixed-draft
  text: |-
    WIP, do not merge. Le but est juste d'avoir un premier feedback, le raisonnement est expliqué dans octo/signals#9.
  links: [mentions octo/signals#9]
- where: pull
  kind: mixed-partly
  text: |-
    Partially resolves #66. Le reste du refacto part dans #67 parce que la diff devenait illisible.
  links: ['this closes #66', 'mentions #67']
- where: pull
  kind: mixed-no-link
  text: |-
    Bump des deps + un coup de linter. No functional change, vous pouvez approve les yeux fermés.
  links: []
- where: pull
  kind: mixed-keyword-plus
  text: |-
    Fix #20 + #23, c'était la même regex foireuse dans les deux cas.
  links: ['this closes #20', 'mentions #23']
- where: pull
  kind: mixed-backport
  text: |-
    Cherry-pick de #71 sur la branche de release, as requested par le support.
  links: ['mentions #71']
