//! The three proposed actions, and how the cluster learns that one is done.

use super::Incident;
use super::colleagues::{Colleague, DEVELOPER, KAFKA_ON_CALL, METRICS, OPS_ON_CALL};
use crate::demo::cluster::DRILL_METRICS;
use ledger::id::{ActionId, AnyId};
use ledger::model::command::{ActionCommand, Command};
use ledger::model::event::{Direction, Effect};
use ledger::model::state::State;
use ledger::rules::alert::describe_alert_metric;
use ledger::rules::episodes::LabelValues;
use recovery::episodes::RuleMetric;
use service_types::error::ApiError;
use simulator::drill::{ALERT_RULE, Action, Drill, Remedy};
use std::collections::BTreeMap;

/// The cluster reacts this long after an action was recorded, whichever time the action is given.
/// So its past never changes.
const REACTION_SECS: i64 = 5;
/// A level counts once it has held for four scrapes, or a minute. The second minute leaves time for
/// the cluster to react.
const WINDOW_SECS: u32 = 120;

struct Proposal {
    remedy: Remedy,
    /// Stands for the remedy in the incident's record, and so must not change.
    key: &'static str,
    author: &'static str,
    text: &'static str,
    command: &'static str,
}

const PROPOSALS: [Proposal; 3] = [
    Proposal {
        remedy: Remedy::AddPublishers,
        key: "add_publishers",
        author: DEVELOPER,
        text: "Scale the publisher out, so that it works off its backlog",
        command: "kubectl scale deployment publisher --replicas=30",
    },
    Proposal {
        remedy: Remedy::Rebalance,
        key: "rebalance",
        author: KAFKA_ON_CALL,
        text: "Rebalance partition leadership across the brokers",
        command: "kafka-leader-election.sh --bootstrap-server kafka:9092 --election-type preferred --all-topic-partitions",
    },
    Proposal {
        remedy: Remedy::StopReplication,
        key: "stop_replication",
        author: OPS_ON_CALL,
        text: "Stop the replication job, although its copies will fall behind",
        command: "kubectl scale deployment --selector app=replication --replicas=0",
    },
];

/// Returns the key of each action's remedy.
pub(super) async fn propose(
    incident: &Incident<'_>,
) -> Result<BTreeMap<ActionId, String>, ApiError> {
    let mut remedies = BTreeMap::new();
    for proposal in &PROPOSALS {
        let command = Command::Action(ActionCommand::Propose {
            text: proposal.text.to_owned(),
            how: proposal.command.to_owned(),
            effect: describe_effect(),
        });
        let created = Colleague::join(incident, proposal.author).await?.execute(command).await?;
        if let Some(AnyId::ActionId(action)) = created {
            remedies.insert(action, proposal.key.to_owned());
        }
    }
    Ok(remedies)
}

/// The scenario of the drill by its record. An action that was reworded, given another time or
/// retracted has still been done.
pub(super) fn read_scenario(state: &State) -> Option<Drill> {
    let record = state.find_current_drill()?;
    let actions = record.remedies.iter().filter_map(|(id, key)| {
        let remedy = PROPOSALS.iter().find(|proposal| proposal.key == key)?.remedy;
        let recorded_at = state.actions.get(id)?.done.as_ref()?.recorded.at;
        Some(Action { remedy, at: recorded_at.secs() + REACTION_SECS })
    });
    Some(Drill { paged_at: record.paged_at.secs(), actions: actions.collect() })
}

/// The metric is spelled as on the alert's chart, so that the verdict takes the alert into account.
fn describe_effect() -> Option<Effect> {
    let metric = RuleMetric::of_condition(ALERT_RULE.expression, &LabelValues::new())?;
    let usual =
        describe_alert_metric(METRICS.into(), DRILL_METRICS.into(), &metric.text, Direction::Down);
    Some(Effect { before_secs: WINDOW_SECS, after_secs: WINDOW_SECS, ..usual })
}
