"""Scenes of the drill with a poison message. They also test the manual's procedure for skipping it."""

from __future__ import annotations

from console import Console
from consolelab import Json, output_of
from drilllab import STEADY, DrillCluster, Load
from drillsight import CHANGING_COMMAND, Cause, Sight, Verdict, at_group

POISON = 7


def orderly(c: DrillCluster) -> None:
    poison(c, "orderly", "ORDERLY_REJECTS_SEVEN", "an orderly consumer rejects one message")


def concurrent(c: DrillCluster) -> None:
    poison(c, "concurrent", "HANGS_AT_SEVEN", "a concurrent consumer hangs on one message")


def poison(c: DrillCluster, group: str, behaviour: str, case: str) -> None:
    def offers_no_skip(console: Console) -> Sight:
        shown = output_of(console.binary, console.root, "groups", "show", group)
        if skip := CHANGING_COMMAND.search(shown):
            return Sight(Verdict.WRONG, f"groups show offers {skip.group()}")
        return at_group(group, Cause.CLIENT_STUCK, culprit=f"@{group}-0")(console)

    with Load(c, group, STEADY, queues=2) as load:
        load.run(behaviour)
        c.expect_group(group, stuckQueues=1)
        c.board.eventually(case, offers_no_skip)
        load.check_suffers()
        load.halt()
        queue = next(queue for queue in c.queues(group, load.topic) if queue.get("stuck"))
        load.stop()
        skip_first_message(load, queue)
        load.consume(behaviour)
        c.expect(f"group {group} consumes all but one message", load.counts, lambda counts: counts.waiting == 1)
        c.expect_group(group, lag=0, attention=None)
        c.report.say(f"group {group} has consumed {load.counts().repeated} of {load.counts().sent} messages twice")


def skip_first_message(load: Load, queue: Json) -> None:
    """Needs a group whose consumers have all stopped."""
    c, broker, queue_id, offset = load.c, queue["brokerName"], queue["queueId"], queue["position"]
    message = c.mqadmin_message(load.topic, broker, queue_id, offset)
    c.report.check(f"the stuck queue of {load.group} leads to the poison", message.body == str(POISON), message)
    reset = ["resetOffsetByTime", "-g", load.group, "-t", load.topic]
    if c.is_five:
        c.admin(*reset, "-s", "now", "-b", c.master(STEADY).addr, "-q", queue_id, "-o", offset + 1)
    else:  # can only move all queues, and only to a time
        following = c.mqadmin_message(load.topic, broker, queue_id, offset + 1)
        c.admin(*reset, "-s", round(following.stored_at * 1000))


SCENES = [orderly, concurrent]
