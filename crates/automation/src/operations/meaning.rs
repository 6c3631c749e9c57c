//! Gives a finding its meaning, for programs that expect the step defaults of either 0.4.0 or later
//! releases.

use crate::context::Context;
use crate::problem::Problem;
use api::batch::Batch;
use api::meaning::{LegacyDefaults, Meaning};
use ledger::id::FindingId;

const SETTING: &str = "or set `legacy_step_defaults` under [api]";

/// The fields of a request that say what a finding means.
pub(super) struct MeaningFields {
    pub meaning: Option<String>,
    pub hypothesis: Option<String>,
    pub at: Option<String>,
}

impl MeaningFields {
    /// Works like [`Meaning::add_to`]. Where 0.4.0 had another default, it uses that default if the
    /// server is configured to, and otherwise adds to `warnings`.
    pub fn add_to(
        self,
        batch: Batch,
        subject: (Option<FindingId>, &str),
        context: &Context,
        warnings: &mut Vec<String>,
    ) -> Result<Batch, Problem> {
        let [kind, mut hypothesis, mut at] =
            [self.meaning, self.hypothesis, self.at].map(Option::unwrap_or_default);
        let author = &context.actor()?.id;
        let times = context.times();
        let entered = Meaning::new(&kind, &hypothesis, &at).by(author);
        let legacy = entered.find_legacy_defaults(&batch, subject, &context.state, &times);
        if context.client.has_legacy_step_defaults {
            hypothesis = legacy.hypothesis.map_or(hypothesis, String::from);
            at = legacy.at.map_or(at, |time| time.rfc3339());
        } else {
            warnings.extend(list_warnings(legacy));
        }
        let meaning = Meaning::new(&kind, &hypothesis, &at).by(author).renaming();
        Ok(meaning.add_to(batch, subject, &context.state, &times)?)
    }
}

fn list_warnings(legacy: LegacyDefaults) -> impl Iterator<Item = String> {
    let hypothesis = legacy.hypothesis.map(|id| {
        format!(
            "The step did not join {id}, which is somebody else's. Release 0.4.0 would have added \
             it there. Give `hypothesis`, {SETTING}."
        )
    });
    let time = legacy.at.map(|at| {
        format!(
            "The step did not take its time from the finding. Release 0.4.0 would have used {}. \
             Give `at`, {SETTING}.",
            at.rfc3339()
        )
    });
    hypothesis.into_iter().chain(time)
}
