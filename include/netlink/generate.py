#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
# mypy: disable-error-code="import"
"""Write the C files that derive from paxos.yaml. Run it with `make netlink`; see ../README.md."""

import re
import sys
import textwrap
from collections.abc import Container, Iterator
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
SOURCE = "include/netlink/paxos.yaml"
COLUMNS = 100
NAMED_ENUMS = ("state", "reason", "link-fault")  # userspace/lib/names.h declares their functions
TYPES = {"flag", "binary", "u8", "u16", "u32", "u64", "s32", "string", "nest", "pad"}

Node = dict[str, Any]
Lines = Iterator[str]


class SpecError(Exception):
    """The specification is inconsistent, or uses a feature that this script lacks."""


def by_name(nodes: list[Node]) -> dict[str, Node]:
    found: dict[str, Node] = {}
    for node in nodes:
        if "name" not in node:
            raise SpecError(f"an entry has no name: {node}")
        if found.setdefault(node["name"], node) is not node:
            raise SpecError(f"{node['name']} is defined twice")
    return found


def check_keys(node: Node, required: str, optional: str = "", where: str = "") -> None:
    """Refuse unknown keys, because ignoring one could change a number or drop a permission."""
    where = where or node["name"]
    check_names(where, "key", list(node), f"{required} {optional}".split())
    check_names(where, "flag", node.get("flags", []), ["uns-admin-perm"])
    for key in required.split():
        if node.get(key) is None:
            raise SpecError(f"{where}: missing key {key}")


def check_names(where: str, what: str, names: list[str | None], known: Container[str]) -> None:
    for name in names:
        if name is not None and name not in known:
            raise SpecError(f"{where}: unknown {what} {name}")


class Spec:
    """The validated specification, with its parts indexed by name."""

    def __init__(self, top: Node) -> None:
        check_keys(top, "name protocol uapi-header doc c-family-name c-version-name kernel-policy "
                   "version definitions attribute-sets operations mcast-groups", where="family")
        check_keys(top["operations"], "name-prefix enum-name list", where="operations")
        self.top = top
        self.constants = by_name([d for d in top["definitions"] if d.get("type") == "const"])
        self.enums = by_name([d for d in top["definitions"] if d.get("type") != "const"])
        self.sets = by_name(top["attribute-sets"])
        self.commands = by_name(top["operations"]["list"])
        self.groups = by_name(top["mcast-groups"]["list"])
        for constant in self.constants.values():
            check_keys(constant, "type name value doc")
        for enum in self.enums.values():
            check_keys(enum, "type name enum-name name-prefix doc value-start entries")
            check_names(enum["name"], "type", [enum["type"]], ["enum"])
            for entry in by_name(enum["entries"]).values():
                check_keys(entry, "name doc")
        for attribute_set in self.sets.values():
            self.check_set(attribute_set)
        for command in self.commands.values():
            self.check_command(command)
        for group in self.groups.values():
            check_keys(group, "name c-define-name", "flags")

    def check_set(self, node: Node) -> None:
        if "subset-of" in node:
            check_keys(node, "name subset-of doc attributes")
            self.check_members(node["name"], node["subset-of"], [*by_name(node["attributes"])])
            return
        check_keys(node, "name name-prefix enum-name doc attributes")
        for name, attribute in by_name(node["attributes"]).items():
            where = f"{node['name']}.{name}"
            nested = "nested-attributes" if attribute.get("type") == "nest" else ""
            check_keys(attribute, f"name type {nested}", "doc enum multi-attr checks display-hint",
                       where)
            check_names(where, "type", [attribute["type"]], TYPES)
            check_names(where, "enum", [attribute.get("enum")], self.enums)
            check_names(where, "attribute set", [attribute.get("nested-attributes")], self.sets)

    def check_command(self, command: Node) -> None:
        name = command["name"]
        check_keys(command, "name doc attribute-set", "flags do dump event mcgrp")
        check_names(name, "multicast group", [command.get("mcgrp")], self.groups)
        if ("event" in command) == ("do" in command or "dump" in command):
            raise SpecError(f"{name}: expected either event, or do and/or dump")
        if "event" in command and name in self.sets:
            raise SpecError(f"{name}: ynl needs distinct names for events and attribute sets")
        messages = [command.get("event")]
        for kind, keys in ("do", "request reply"), ("dump", "request reply pre post"):
            mode = command.get(kind, {})
            check_keys(mode, "", keys, name)
            messages += [mode.get("request"), mode.get("reply")]
        for message in (m for m in messages if m):
            check_keys(message, "attributes", where=name)
            self.check_members(name, command["attribute-set"], message["attributes"])

    def check_members(self, where: str, set_name: str, names: list[str | None]) -> None:
        check_names(where, "attribute set", [set_name], self.sets)
        check_names(where, "attribute", names, by_name(self.sets[set_name]["attributes"]))

    def full_set(self, name: str) -> Node:
        return self.sets[self.sets[name].get("subset-of", name)]

    def select(self, set_name: str, names: list[str]) -> dict[str, Node]:
        """Return these attributes by C name, in numerical order and without padding."""
        full = self.full_set(set_name)
        return {enumerator(full, attribute): attribute for attribute in full["attributes"]
                if attribute["name"] in names and attribute["type"] != "pad"}

    def accepted(self, command: Node) -> dict[str, Node]:
        """A command's do and dump share one policy, as struct genl_ops requires."""
        requests = [command.get(kind, {}).get("request") for kind in ("do", "dump")]
        return self.select(command["attribute-set"], [
            name for request in requests if request for name in request["attributes"]])

    def policies(self) -> dict[str, dict[str, Node]]:
        """Return the policies of all requests and of their nests, by C declaration."""
        found = {}
        queue = [(name, self.accepted(command)) for name, command in self.commands.items()]
        for name, attributes in queue:
            if not attributes:
                continue
            size = f"{list(attributes)[-1]} + 1"
            found[f"const struct nla_policy paxos_{lower(name)}_policy[{size}]"] = attributes
            nests = [a["nested-attributes"] for a in attributes.values() if a["type"] == "nest"]
            for nest in nests:
                policy = nest, self.select(nest, list(by_name(self.sets[nest]["attributes"])))
                if policy not in queue:
                    queue.append(policy)
        return found


def lower(name: str) -> str:
    return name.replace("-", "_")


def upper(name: str) -> str:
    return lower(name).upper()


def enumerator(parent: Node, child: Node) -> str:
    return upper(parent["name-prefix"] + child["name"])


def tab_to(column: int, text: str) -> str:
    return text + ("\t" * ((column - len(text.expandtabs()) + 7) // 8) or " ")


def define(name: str, value: object) -> str:
    return tab_to(40, f"#define {upper(name)}") + str(value)


def comment(text: str, indent: str = " *\t") -> Lines:
    """Reflow text as comment lines. Empty lines, and line breaks after "." or ":", are kept."""
    prefix = " * "
    for part in re.split(r"(?<=[.:\n])\n", text.strip()):
        part = " ".join(part.split()).replace(". ", ".  ")
        for line in textwrap.wrap(part, COLUMNS, initial_indent=" " * len(prefix.expandtabs()),
                                  subsequent_indent=" " * len(indent.expandtabs()),
                                  break_on_hyphens=False) or [""]:
            yield (prefix + line.lstrip()).rstrip()
            prefix = indent


def describe(spec: Spec, attribute: Node) -> str:
    """Return an attribute's type and its documentation as one phrase."""
    words = ["padding" if attribute["type"] == "pad" else attribute["type"]]
    if nest := attribute.get("nested-attributes"):
        words = [f"nest of enum {lower(spec.full_set(nest)['enum-name'])}"]
    if size := attribute.get("checks", {}).get("exact-len"):
        words = [f"{size if isinstance(size, int) else upper('paxos-' + size)} bytes"]
    if enum := attribute.get("enum"):
        words.append(f"enum {lower(spec.enums[enum]['enum-name'])}")
    if attribute.get("multi-attr"):
        words.append("repeated")
    doc = re.sub(r"^[A-Z](?=[a-z ])", lambda first: first[0].lower(), attribute.get("doc", ""))
    separator = ": " if nest or len(words) > 1 or words == ["flag"] else ", "
    return ", ".join(words) + (separator + doc if doc else "")


def uapi_enum(node: Node, entries: list[Node]) -> Lines:
    """Values have explicit numbers. Commands and attributes lie between UNSPEC and MAX."""
    name, prefix = lower(node["enum-name"]), upper(node["name-prefix"])
    yield "\n/**"
    yield from comment(f"enum {name} - {node['doc']}")
    for entry in entries:
        yield from comment(f"@{enumerator(node, entry)}: {entry['doc']}")
    # kernel-doc requires every enumerator, and that of Linux 6.1 ignores "private:" in an enum.
    if "value-start" not in node:
        yield f" * @{prefix}UNSPEC: unused\n * @__{prefix}MAX: internal"
        yield f" * @{prefix}MAX: the highest number"
    yield f" */\nenum {name} {{"
    if "value-start" in node:
        for number, entry in enumerate(entries, node["value-start"]):
            yield f"\t{enumerator(node, entry)} = {number},"
    else:
        yield f"\t{prefix}UNSPEC,"
        yield from (f"\t{enumerator(node, entry)}," for entry in entries)
        yield f"\n\t__{prefix}MAX,\n\t{prefix}MAX = __{prefix}MAX - 1"
    yield "};"


def uapi_header(spec: Spec) -> Lines:
    top = spec.top
    yield "/*"
    yield from comment(top["doc"], " * ")
    yield " */\n#ifndef _UAPI_LINUX_PAXOS_H\n#define _UAPI_LINUX_PAXOS_H\n"
    yield "#include <linux/types.h>\n"
    yield define(top["c-family-name"], f'"{top["name"]}"')
    yield define(top["c-version-name"], top["version"])
    yield "\n/* Limits and defaults. */"
    for name, constant in spec.constants.items():
        yield define(f"paxos-{name}", f"{constant['value']}\t/* {constant['doc']} */")
    yield "\n/* Multicast groups. */"
    for name, group in spec.groups.items():
        yield define(group["c-define-name"], f'"{name}"')
    yield from uapi_enum(top["operations"] | {"doc": "commands of the family"},
                         top["operations"]["list"])
    # Each enum of values follows the first attribute set that uses it.
    remaining = dict(spec.enums)
    for node in spec.sets.values():
        if "subset-of" in node:
            continue
        yield from uapi_enum(node, [a | {"doc": describe(spec, a)} for a in node["attributes"]])
        for attribute in node["attributes"]:
            if enum := remaining.pop(attribute.get("enum"), None):
                yield from uapi_enum(enum, enum["entries"])
    for enum in remaining.values():
        yield from uapi_enum(enum, enum["entries"])
    yield "\n#endif /* _UAPI_LINUX_PAXOS_H */"


def policy_header(spec: Spec) -> Lines:
    yield "#ifndef _PAXOS_NETLINK_POLICY_H\n#define _PAXOS_NETLINK_POLICY_H\n"
    yield "#include <net/genetlink.h>\n#include <uapi/linux/paxos.h>\n"
    yield "/* Indices into paxos_family.mcgrps. */\nenum paxos_multicast {"
    yield from (f"\tPAXOS_MULTICAST_{upper(name)}," for name in spec.groups)
    yield f"}};\n\nextern const struct genl_multicast_group paxos_multicasts[{len(spec.groups)}];\n"
    yield from (f"extern {declaration};" for declaration in spec.policies())
    yield "\n#endif /* _PAXOS_NETLINK_POLICY_H */"


def policy_source(spec: Spec) -> Lines:
    """Emit only types. The handlers check ranges and lengths, with errors that are released."""
    yield "/* Who may join each multicast group, and the attributes that each request accepts. */"
    yield '#include "../compat.h"\n#include "policy.h"\n'
    yield "const struct genl_multicast_group paxos_multicasts[] = {"
    for name, group in spec.groups.items():
        yield f"\t[PAXOS_MULTICAST_{upper(name)}] = {{"
        yield f"\t\t.name = {upper(group['c-define-name'])},"
        if group.get("flags"):
            yield "\t\t.flags = GENL_MCAST_CAP_NET_ADMIN,"
        yield "\t},"
    yield "};"
    for declaration, attributes in spec.policies().items():
        yield f"\n{declaration} = {{"
        for name, attribute in attributes.items():
            kind = "nested" if attribute["type"] == "nest" else attribute["type"]
            yield tab_to(40, f"\t[{name}]") + f"= {{ .type = NLA_{upper(kind)} }},"
        yield "};"


def operations(spec: Spec) -> Lines:
    yield "/* The operation table.  Only family.c includes it, and defines DOIT() and START(). */\n"
    rows = []
    for command in spec.commands.values():
        if "event" in command:
            continue
        name, dump = lower(command["name"]), command.get("dump", {})
        row = {"cmd": enumerator(spec.top["operations"], command)}
        if "do" in command:
            yield f"DOIT({name})"
            row["doit"] = f"{name}_doit"
        if "pre" in dump:
            yield f"START({name}, {lower(dump['pre'])})"
            row["start"] = f"{name}_start"
        if "dump" in command:
            row["dumpit"] = f"paxos_nl_{name}_dump"
        if "post" in dump:
            row["done"] = lower(dump["post"])
        # Without a policy, netlink rejects all attributes (PAXOS_GENL_STRICT). An empty policy
        # would be wrong: a maxattr of 0 selects the family's, and netlink would index that far.
        if accepted := spec.accepted(command):
            row |= {"policy": f"paxos_{name}_policy", "maxattr": list(accepted)[-1]}
        if command.get("flags"):
            row["flags"] = "GENL_UNS_ADMIN_PERM"
        rows.append("".join(f"\t\t.{field} = {value},\n" for field, value in row.items()))
    yield "\nstatic const struct genl_ops operations[] = {"
    yield "\t{\n" + "\t}, {\n".join(rows) + "\t},\n};"


def names_source(spec: Spec) -> Lines:
    yield "/* Stable names of states and reason codes.  Scripts and dashboards depend on them. */"
    yield '#include <linux/paxos.h>\n\n#include "names.h"'
    for enum in (spec.enums[name] for name in NAMED_ENUMS):
        yield f"\nconst char *name_of_{lower(enum['name'])}(unsigned int value)\n{{"
        yield "\tstatic const char *const names[] = {"
        for entry in enum["entries"]:
            yield f'\t\t[{enumerator(enum, entry)}] = "{entry["name"]}",'
        yield ("\t};\n\n\treturn value < sizeof(names) / sizeof(*names) && names[value] ? "
               'names[value] : "unknown";\n}')


OUTPUTS = (
    ("include/uapi/linux/paxos.h", "GPL-2.0 WITH Linux-syscall-note", uapi_header),
    ("kmod/netlink/operations.h", "GPL-2.0", operations),
    ("kmod/netlink/policy.c", "GPL-2.0", policy_source),
    ("kmod/netlink/policy.h", "GPL-2.0", policy_header),
    ("userspace/lib/names.c", "LGPL-2.1-only", names_source),
)


def main() -> None:
    if len(sys.argv) > 1:
        sys.exit(__doc__)
    try:
        spec = Spec(yaml.safe_load((ROOT / SOURCE).read_text()))
    except (OSError, SpecError, yaml.YAMLError) as error:
        sys.exit(f"{SOURCE}: {error}")
    notice = f'/* Generated from {SOURCE} by "make netlink".  Do not edit. */'
    for name, license_name, generate in OUTPUTS:
        path, tag = ROOT / name, f"SPDX-License-Identifier: {license_name}"
        text = "\n".join([f"// {tag}" if path.suffix == ".c" else f"/* {tag} */", notice,
                          *generate(spec), ""])
        # An unchanged file keeps its timestamp, because nearly everything depends on the header.
        if not path.exists() or path.read_text() != text:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
            print(name)


if __name__ == "__main__":
    main()
