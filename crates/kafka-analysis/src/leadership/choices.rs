//! Finds the stored readings that count a choice of partitions. No other counts stand in for them.

use super::Loader;
use super::analysis::invalid_parameter;
use super::kinds::{find_unfiltered_source, is_text, may_name_partitions};
use super::reading::{LeadershipReading, Topics};
use kafka::PartitionChoice;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use service_types::error::ApiError;

/// Each reading that names partitions must be parsed to see whether it has the chosen ones.
const MAX_FILTERED_READINGS: usize = 4;

/// The partitions that a reading was asked for. `None` if no choice describes them.
pub(super) fn find_counted(state: &State, id: EvidenceId) -> Option<PartitionChoice> {
    let record = state.evidence.get(&id)?;
    if find_unfiltered_source(record).is_some() {
        return Some(PartitionChoice::Cluster);
    }
    let choice = PartitionChoice::of_query(record.run()?.query.ask.text())?;
    // A join with the lag of all groups names no partitions, and yet leaves some out.
    (choice != PartitionChoice::Cluster).then_some(choice)
}

/// The words after "the partitions of". `None` for the whole cluster.
pub(super) fn describe_counted(choice: Option<&PartitionChoice>) -> Option<String> {
    match choice {
        Some(PartitionChoice::Cluster) => None,
        Some(choice) => Some(choice.describe()),
        None => Some("a filtered query".to_owned()),
    }
}

impl Loader<'_> {
    /// The first of `readings` that was asked for exactly these partitions.
    pub(super) fn find_reading_of(
        &self,
        choice: &PartitionChoice,
        readings: &[EvidenceId],
    ) -> Option<EvidenceId> {
        readings.iter().copied().find(|id| self.counts_exactly(*id, choice))
    }

    pub(super) async fn load_reading_of(
        &self,
        choice: &PartitionChoice,
        readings: &[EvidenceId],
    ) -> Option<LeadershipReading> {
        self.load_reading(self.find_reading_of(choice, readings)?).await
    }

    pub(super) fn counts_exactly(&self, id: EvidenceId, choice: &PartitionChoice) -> bool {
        find_counted(self.state, id).as_ref() == Some(choice)
    }

    /// The readings that count these partitions, or that name them among others.
    pub(super) async fn list_readings_of(
        &self,
        choice: &PartitionChoice,
        readings: &[EvidenceId],
    ) -> Vec<EvidenceId> {
        let (mut found, mut parsed) = (Vec::new(), 0);
        for &id in readings {
            if self.counts_exactly(id, choice) {
                found.push(id);
            } else if parsed < MAX_FILTERED_READINGS && self.may_narrow(id, choice) {
                parsed += 1;
                if let Some(mut reading) = self.load_reading(id).await
                    && self.narrow(&mut reading, choice).await
                {
                    found.push(id);
                }
            }
        }
        found
    }

    /// Leaves only the chosen partitions in a reading. Returns `false`, and changes nothing, if it
    /// cannot count them.
    pub(super) async fn narrow(
        &self,
        reading: &mut LeadershipReading,
        choice: &PartitionChoice,
    ) -> bool {
        if self.counts_exactly(reading.id, choice) {
            return true;
        }
        if !self.may_narrow(reading.id, choice) {
            return false;
        }
        let topics = match choice {
            PartitionChoice::Cluster => None,
            PartitionChoice::Topics(names) => Some(Topics::Named(names.clone())),
            PartitionChoice::Pattern(pattern) => Topics::matching(pattern).ok(),
            PartitionChoice::Group(group) => self.find_subscription(group).await,
        };
        topics.is_some_and(|topics| reading.keep_topics(topics))
    }

    /// A reading of some topics has all partitions of each, but may lack others that a pattern matches.
    fn may_narrow(&self, id: EvidenceId, choice: &PartitionChoice) -> bool {
        self.state.evidence.get(&id).is_some_and(|record| may_name_partitions(record))
            && match (find_counted(self.state, id), choice) {
                (_, PartitionChoice::Cluster) | (None | Some(PartitionChoice::Group(_)), _) => {
                    false
                }
                (Some(counted), PartitionChoice::Pattern(_)) => counted == PartitionChoice::Cluster,
                (Some(_), _) => true,
            }
    }

    /// Says that `requested`, or else every reading, lacks the chosen partitions. Fails if the choice
    /// itself is invalid.
    pub(super) fn explain_lack(
        &self,
        choice: &PartitionChoice,
        requested: Option<EvidenceId>,
        readings: &[EvidenceId],
    ) -> Result<String, ApiError> {
        if let PartitionChoice::Pattern(pattern) = choice {
            Topics::matching(pattern).map_err(|reason| invalid_parameter("the topics", &reason))?;
        }
        let words = choice.describe();
        let mut text = match requested {
            Some(id) => format!("{id} does not count the partitions of {words}."),
            None => format!("No stored evidence counts the partitions of {words}."),
        };
        let is_import =
            |id: &EvidenceId| self.state.evidence.get(id).is_some_and(|record| is_text(record));
        if choice.group().is_some() && readings.iter().any(is_import) {
            text.push_str(
                " An imported listing needs all topics of the group, and the output of \
                 kafka-consumer-groups --describe that names them.",
            );
        }
        Ok(text)
    }
}
