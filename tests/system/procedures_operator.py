# SPDX-License-Identifier: GPL-2.0
"""An operator who follows a section of a guide step by step, while hosts reboot."""

import dataclasses
import random
import re
import shlex

import pages
from systemd_hosts import expect

# The examples' values, and those of hosts that deploy.md has set up.
LOCAL = {"/srv/data": "/var/lib/kv", "10.0.0.{1,2,3}": "host1 host2 host3"}
STOPS_OLD_NODE = r"systemctl (disable --now|mask) paxos@kv"
# Repeating one of these must change nothing.
PROCEDURE = r"paxosctl (create|join|resize|retire|recover(?=.* --force)) "
# Steps that ask nothing of these hosts, unless a scenario has an action for them.
NOT_APPLICABLE = (
    "Power off or disconnect", "If slots are missing", "If you had added settings",
    "If the group is a trimmed raw log", "If clients may have written there",
    "Continue with the next section", "Load the backup", "While `join` waits",
    "Check that another host has the application's state")
# "While join waits at catch-up, start the application from another shell."
JOIN = """: >/run/join; {} >/run/join 2>&1 &
until ! kill -0 $! 2>/dev/null || grep -q ^catch-up /run/join; do sleep 1; done
! grep -q ^catch-up /run/join || systemctl enable --now kv
wait $! || {{ cat /run/join; exit 1; }}"""


@dataclasses.dataclass
class Step:
    """A numbered step of a section, or the commands of a section that has no such steps."""

    place: str
    text: str           # without links and emphasis
    commands: list[pages.Command]


def steps(page, heading):
    text = page.read_text()
    section = re.search(rf"^##+ {heading}\n(.*?)(?=^##+ |\Z)", text, re.M | re.S)
    if not section:
        raise ValueError(f"{page.name} has no section {heading!r}")
    commands, found = pages.commands(page), []
    for pattern in r"^\d+\. ((?:.+\n)(?:(?: .*)?\n)*)", r"((?s:.+))":
        for match in re.compile(pattern, re.M).finditer(text, *section.span(1)):
            first, last = (text.count("\n", 0, offset) for offset in match.span())
            words = re.sub(r"\[(.*?)\]\(.*?\)|\*\*", r"\1", " ".join(match[1].split()))
            found.append(Step(f"{page.name}:{first + 1}", words,
                              [command for command in commands if first < command.line <= last]))
        if found:
            break
    return found


class Operator:
    """Takes the commands from the guides, and has an action for each step that is given in words."""

    def __init__(self, hosts, guides, seed, reboot_chance):
        self.hosts, self.guides, self.seed, self.reboot_chance = hosts, guides, seed, reboot_chance
        self.repeated = set()
        self.begin("")

    def begin(self, scenario):
        self.random, self.history = random.Random(f"{self.seed} {scenario}"), []
        self.random_reboots = True

    def reboot(self, *some, orderly=False):
        self.history.append(f"{'reboot' if orderly else 'crash'} of {some}")
        self.hosts.reboot(*some, orderly=orderly)

    def maybe_reboot(self):
        if self.random_reboots and self.random.random() < self.reboot_chance:
            self.reboot(self.random.choice(sorted(self.hosts.up)), orderly=self.random.random() < 0.5)

    def follow(self, page, heading, *, roles=None, replace=None, actions=None, reboots=None, among=None):
        """Carry out a section.

        roles: {a host of the guide: the host that takes its part}
        replace: {text in a command: its replacement}
        actions: {pattern of a step: function(step)}, which runs before any commands of that step
        reboots: {pattern of a step: the hosts that always reboot after it}
        among: the hosts that a step in words applies to; by default, the servers
        """
        roles, reboots = roles or {}, dict(reboots or {})
        usual = self.usual_actions(roles.get(1, 1), sorted(among or self.hosts.servers))
        for step in steps(self.guides / page, heading):
            self.history.append(f"{step.place}: " + step.text.partition("```")[0][:70])
            known = [*(actions or {}).items(), *(() if step.commands else usual.items())]
            if action := next((action for pattern, action in known if re.match(pattern, step.text)), None):
                action(step)
                if not step.commands:
                    self.maybe_reboot()
            elif not step.commands:
                raise ValueError(f"the test has no action for {step.place}: {step.text}")
            for command in step.commands:
                text = re.sub(r"(?<=\bhost)\d", lambda n: str(roles.get(int(n[0]), n[0])), command.text)
                for old, new in {**LOCAL, **(replace or {})}.items():
                    text = text.replace(old, new)
                status = re.search(r"\[exit status (\d+)\]$", "".join(command.output))
                for host in map(int, command.hosts):
                    self.enter(roles.get(host, host), text, int(status[1]) if status else 0)
                    self.maybe_reboot()
            for pattern in [pattern for pattern in reboots if re.match(pattern, step.text)]:
                self.reboot(*reboots.pop(pattern))
        expect(list(reboots), [], f"steps that {page} lacks")

    def usual_actions(self, first, among):
        hosts = self.hosts

        def everywhere(command):
            for host in among:
                self.enter(host, command)

        def stop(_):
            hosts.stop_clients()
            everywhere("systemctl stop kv")

        return {
            "Stop the clients and the application": stop,
            "Stop the (program|application)'s clients": lambda _: hosts.stop_clients(),
            "Start the clients": lambda _: hosts.start_clients(),
            "Start the application on every server": lambda _: hosts.start_application(*hosts.servers),
            "Start the application on (the survivor|this host)": lambda _: hosts.start_application(first),
            "Check the application's data": lambda _: hosts.check_data(first),
            "Copy the application's files to a safe place":
                lambda _: everywhere("cp -a /var/lib/kv /srv/safe"),
            "Set the application's newer state aside": lambda _: self.set_files_aside(first),
            "Prepare the other (surviving|remaining) hosts":
                lambda _: self.set_files_aside(*set(among) - {first}),
            "Rotate the key": lambda _: self.rotate_key(),
            r".*(Run|mask its unit:) `[^`]*`\.$": lambda step: everywhere(step.text.split("`")[-2]),
            "|".join(NOT_APPLICABLE): lambda _: None,
        }

    def set_files_aside(self, *some):
        for host in some:
            self.hosts.run(host, "mv /var/lib/kv /srv/aside")

    def rotate_key(self):
        first, *others = sorted(self.hosts.servers)
        self.follow("security.md", "Rotate the key", roles={1: first},
                    replace={"in host2 host3": "in " + " ".join(f"host{host}" for host in others)})
        self.await_rotation()

    def await_rotation(self):
        for host in self.hosts.servers:
            self.hosts.eventually(lambda host=host: expect(self.hosts.run(host, "ls /etc/paxos").split(),
                                                           ["kv.conf", "kv.key"], f"files of host{host}"))

    def enter(self, host, command, status=0):
        """Enter one command line.  The hosts have no sshd, so scp and ssh are substituted."""
        hosts = self.hosts
        if loop := re.fullmatch(r"for h in (.*?); do (.*); done", command):
            for name in loop[1].split():
                self.enter(host, loop[2].replace("$h", name))
        elif scp := re.fullmatch(r"scp (?:-p )?(\S+) host(\d):(\S*)", command):
            hosts.copy(host, scp[1], int(scp[2]), scp[3])
        elif ssh := re.fullmatch(r"ssh host(\d) (.*) <(\S+)", command):
            hosts.run(int(ssh[1]), f"echo {shlex.quote(hosts.run(host, f'cat {ssh[3]}'))} | {ssh[2]}")
        elif status:
            done = hosts.attempt(host, command)
            expect(done.status, status, f"host{host}# {command}\n{done.out}{done.err}exit status")
        elif procedure := re.match(PROCEDURE, command):
            self.carry_out(host, command, procedure[1])
        elif "--check" in command:      # a node needs a few seconds to notice a peer's return
            hosts.eventually(lambda: hosts.run(host, command), 20)
        else:
            hosts.run(host, command)
            if re.search(STOPS_OLD_NODE, command):
                hosts.stopped.add(host)

    def carry_out(self, host, command, verb):
        hosts = self.hosts
        try:
            hosts.run(host, JOIN.format(command) if verb == "join" else command)
        except ValueError as error:
            # A reboot has started the application again.
            if "is running on this host: stop it first" not in str(error):
                raise
            hosts.run(host, f"systemctl stop kv && {command}")
        if (host, command) not in self.repeated:
            self.repeated.add((host, command))
            again = hosts.ask(host, command.removeprefix("paxosctl "))
            expect(again["changed"], False, f"changed in the repetition {again}")
        hosts.stopped.discard(host)
        if verb == "retire":
            hosts.servers.discard(host)
        elif verb != "resize":
            hosts.servers = {host} if verb == "recover" else hosts.servers | {host}
            hosts.check_access(host)
