//! Follow-up questions that distinguish the possible causes of a bottleneck.

use super::Stage;
use serde::{Deserialize, Serialize};

/// Candidate explanations and the questions that distinguish them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CandidateCauses {
    /// For example, "they wait for a lock".
    pub explanations: Vec<String>,
    pub checks: Vec<Check>,
}

/// A question that separates explanations.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Check {
    /// The question.
    pub ask: String,
    /// Requires a manual step, such as taking a thread dump.
    pub by_hand: bool,
    /// The answer that each explanation predicts, in the same order.
    pub expects: Vec<String>,
}

impl Check {
    /// Whether `ask` is one of the questions that thread dumps answer, however it is worded.
    pub fn needs_dumps(ask: &str) -> bool {
        let is_worded = |(start, end): (&str, &str)| ask.starts_with(start) && ask.ends_with(end);
        let templates = [HANDLER_DUMPS, NETWORK_DUMPS].into_iter();
        templates.filter_map(|text| text.split_once("{broker}")).any(is_worded)
    }
}

/// Explanations, then checks as (is manual, question, predicted answers).
type Table = (&'static [&'static str], &'static [(bool, &'static str, &'static [&'static str])]);

const BY_HAND: bool = true;
const BY_METRICS: bool = false;

const HANDLER_DUMPS: &str =
    "Three thread dumps of {broker}, ten seconds apart: what are the handlers waiting for?";
const NETWORK_DUMPS: &str =
    "Three thread dumps of {broker}, ten seconds apart: what are the network threads doing?";

const HANDLERS: Table = (
    &["they wait for a lock", "they wait for the disk", "there is more work"],
    &[
        (
            BY_HAND,
            HANDLER_DUMPS,
            &["one lock, most of them", "file reads and writes", "at work, spread"],
        ),
        (
            BY_METRICS,
            "Disk wait of {broker} in the incident's window against the healthy one?",
            &["as before", "up", "up, or as before"],
        ),
        (
            BY_METRICS,
            "CPU of {broker}'s handler threads in the incident's window against the healthy one?",
            &["down", "down", "up"],
        ),
        (
            BY_METRICS,
            "Was a reassignment, a replay or a burst of requests under way on {broker}?",
            &["no need", "no need", "yes"],
        ),
    ],
);

const PURGATORY: Table = (
    &["a follower is slow", "the way between is slow", "requests wait for more acknowledgements"],
    &[
        (
            BY_METRICS,
            "Which followers of {broker}'s partitions fall behind, and are they on one broker or one rack?",
            &["one broker", "one rack", "none"],
        ),
        (
            BY_METRICS,
            "Disk, GC and CPU of the followers in the same window?",
            &["up on one", "as before", "as before"],
        ),
        (
            BY_HAND,
            "Did acks or min.insync.replicas of the topics change before the window?",
            &["no need", "no need", "yes"],
        ),
    ],
);

const FOLLOWER: Table = (
    &["its process pauses", "its disk is slow", "its network is slow"],
    &[
        (
            BY_METRICS,
            "GC pauses, CPU throttling and scrape duration of {broker} in both windows?",
            &["up", "as before", "as before, or slower scrapes"],
        ),
        (BY_METRICS, "Disk wait of {broker} in both windows?", &["as before", "up", "as before"]),
        (
            BY_METRICS,
            "Retransmissions and round trips between {broker} and the other brokers?",
            &["as before", "as before", "up"],
        ),
    ],
);

const CLUSTER: Table = (
    &["there is more work", "what the brokers share is slow", "a change reached every broker"],
    &[
        (
            BY_METRICS,
            "Requests and bytes a second of the whole cluster in both windows?",
            &["up", "as before, or down", "as before"],
        ),
        (
            BY_METRICS,
            "CPU of other processes, disk wait and retransmissions on the brokers' machines?",
            &["as before, or more disk wait", "up", "as before"],
        ),
        (
            BY_HAND,
            "Did a version or a setting of the brokers or their clients change before the window?",
            &["no need", "no need", "yes"],
        ),
    ],
);

const PROCESSORS: Table = (
    &[
        "too few network threads",
        "they are blocked on a full request queue",
        "encryption or large answers keep them at work",
    ],
    &[
        (BY_HAND, NETWORK_DUMPS, &["at work", "put() of the request queue", "encryption, writes"]),
        (
            BY_METRICS,
            "io-ratio and io-wait-ratio of {broker}'s network threads, by listener?",
            &["io-ratio near 1", "both near 0", "io-ratio near 1"],
        ),
        (
            BY_METRICS,
            "Bytes out and new connections of {broker} in both windows?",
            &["up", "down", "up, or as before"],
        ),
    ],
);

const OUTSIDE: Table = (
    &["the client holds requests back", "nobody reads the socket", "the way between is slow"],
    &[
        (
            BY_METRICS,
            "How long do batches wait in the client before they are sent (record-queue-time, buffer-available-bytes)?",
            &["long", "as before", "as before"],
        ),
        (
            BY_HAND,
            "Receive queues of the client listener's sockets on {broker} (ss -tn, Recv-Q)?",
            &["empty", "full", "empty"],
        ),
        (
            BY_METRICS,
            "Idle share of {broker}'s network processors, by listener?",
            &["as before", "one listener at 0", "as before"],
        ),
        (
            BY_METRICS,
            "Retransmissions and round trips between the clients and {broker}?",
            &["as before", "as before", "up"],
        ),
    ],
);

/// Used when client latency is unknown.
const CLIENTS: Table = (
    &["requests wait outside the broker", "nothing waited in this window"],
    &[(
        BY_HAND,
        "How long do clients of {broker} wait, in the incident's window against the healthy one (request-latency-max of a Java producer, or the \
         time to the acknowledgement in an application's log)?",
        &["longer", "as before"],
    )],
);

/// The question that remains open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OpenQuestion {
    /// Why this is the first slow stage.
    Stage(Stage),
    /// Why a follower fetches late.
    Follower,
    /// Why all brokers are slower.
    Cluster,
    /// Whether clients are delayed at all, given that no stage is slower.
    Clients,
    /// Where clients are delayed outside the broker's timers.
    Outside,
}

pub(super) fn list_candidate_causes(left: OpenQuestion, broker: &str) -> CandidateCauses {
    let (explanations, rows) = match left {
        OpenQuestion::Stage(Stage::RequestQueue | Stage::Local) => HANDLERS,
        OpenQuestion::Stage(Stage::Remote) => PURGATORY,
        OpenQuestion::Stage(Stage::ResponseQueue | Stage::Send) => PROCESSORS,
        OpenQuestion::Follower => FOLLOWER,
        OpenQuestion::Cluster => CLUSTER,
        OpenQuestion::Clients => CLIENTS,
        OpenQuestion::Outside => OUTSIDE,
    };
    let texts =
        |texts: &[&str]| -> Vec<String> { texts.iter().map(|text| (*text).to_owned()).collect() };
    let check = |(by_hand, ask, expects): &(bool, &str, &[&str])| Check {
        ask: ask.replace("{broker}", broker),
        by_hand: *by_hand,
        expects: texts(expects),
    };
    CandidateCauses { explanations: texts(explanations), checks: rows.iter().map(check).collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_question_has_all_predictions_and_distinguishes_some() {
        for (explanations, rows) in
            [HANDLERS, PURGATORY, FOLLOWER, CLUSTER, PROCESSORS, OUTSIDE, CLIENTS]
        {
            for (_, ask, expects) in rows {
                assert_eq!(expects.len(), explanations.len(), "{ask}");
            }
            for left in 0..explanations.len() {
                for right in left + 1..explanations.len() {
                    let apart = rows.iter().any(|(_, _, expects)| expects[left] != expects[right]);
                    assert!(
                        apart,
                        "nothing separates {} from {}",
                        explanations[left], explanations[right]
                    );
                }
            }
        }
    }
}
