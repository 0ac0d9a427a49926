"""Recognizes the words by which a line of a plan asks for a change."""

import re

from bot.text.lazy_pattern import compile_lazily

CHANGE = compile_lazily(
    r"(?:^|\b(?:and|then|et|puis) |[:,&+] )(?:add|create|write|implement|update|modify|remove|delete|replace"
    r"|refactor|rename|extend|document|wire|reject|return|define|migrate|extract|integrate|optimi[sz]e"
    r"|ajouter|cr[ée]er|[ée]crire|impl[ée]menter|migrer|remplacer"
    r"|implementar|cr[ei]ar|escribir|escrever|añadir|agregar|adicionar"
    r"|modifier|supprimer|documenter|mettre à jour)\b(?!:? (?:none|nothing))"
    r"|^(?:show|display|move|store|convert|expose|afficher|d[ée]placer) |^(?:fix|corriger) (?!any|all|tou)"
    r"|^build (?:an?|the) (?!project|app|solution|package|site|image)"
    r"|^(?:新增|新建|创建|建立|添加|编写|实现|修改|更新|删除)|(?:作成|追加|実装|更新)(?:する)?$",
    re.IGNORECASE,
)
