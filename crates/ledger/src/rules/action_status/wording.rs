//! Puts the verdict on an action into words, at the length that each place has room for.
//!
//! | Method | Example |
//! |---|---|
//! | `name` | `Recovered` |
//! | `name_with_caveats` | `Recovered (metric chosen afterwards)` |
//! | `explain` | `The metric of OrdersFail fell from 51% to 0%, and OrdersFail cleared at 14:07:00.` |
//! | `describe` | `Recovered (metric chosen afterwards): the metric of OrdersFail fell from 51% to 0%, and …` |
//!
//! The API has two fields with other words, which `summarize` and `describe_change` write.

use super::{ActionStatus, ActionVerdict, OutcomeCaveat};
use crate::model::event::StatedOutcome;
use crate::rules::assessment::{Assessment, Judgement};
use crate::rules::verdict_sentence::VerdictSentence;
use crate::rules::{
    MeasurementStage, Verdict, describe_change, describe_change_plainly, describe_effect,
    early_verdict, effect_windows, find_competing_change, measurement_stage,
};

impl ActionVerdict<'_> {
    /// One of the five [plain verdicts](super::PlainVerdict), if the action has any.
    pub fn name(&self) -> String {
        if self.state.predates_editor() { self.name_in_detail() } else { self.name_plainly() }
    }

    /// The name that stored reports and statuses quote, such as `Better, but still failing`.
    pub(crate) fn name_in_detail(&self) -> String {
        let assessment = self.assessment.as_ref();
        // "Alert cleared" alone would read as good news.
        let doubt = assessment
            .filter(|assessment| assessment.judgement == Judgement::Inconclusive)
            .and_then(Assessment::find_doubt);
        match doubt {
            Some(doubt) => format!("{}, but {}", self.choose_label(), doubt.describe()),
            None if self.is_confirmed() => format!("{}, by a person's word", self.choose_label()),
            None => self.choose_label(),
        }
    }

    /// Such as `Helped (still failing)`.
    pub fn name_with_reason(&self) -> String {
        let reason = self.find_reason().filter(|_| !self.state.predates_editor());
        add_notes(self.name(), reason.as_slice())
    }

    /// Such as `Helped (reported, not measured)`.
    pub fn name_with_caveats(&self) -> String {
        add_notes(self.name(), &self.list_caveats())
    }

    /// What the metric and the rules did. `None` without an assessment.
    pub fn explain(&self) -> Option<VerdictSentence> {
        Some(VerdictSentence::new(self.state, self.assessment.as_ref()?))
    }

    /// The whole verdict as one sentence of plain text, without its full stop.
    pub fn describe(&self) -> String {
        match self.explain() {
            Some(sentence) => format!("{}: {}", self.name_with_caveats(), sentence.to_clause()),
            None => self.name_with_caveats(),
        }
    }

    /// What a reader of the name must know about how the verdict was reached.
    pub fn list_caveats(&self) -> Vec<String> {
        let reason = self.find_reason().filter(|_| !self.state.predates_editor());
        reason.into_iter().chain(self.list_notes(Assessment::list_limits)).collect()
    }

    /// What speaks against crediting a measured change to the action.
    pub fn list_objections(&self) -> Vec<String> {
        let measured = match self.status {
            _ if self.caveat == Some(OutcomeCaveat::Reported) => return Vec::new(),
            ActionStatus::Improved => StatedOutcome::Improved,
            ActionStatus::Worse => StatedOutcome::Worse,
            _ => return Vec::new(),
        };
        let done = self.action.done.as_ref().map(|done| done.at);
        let change = find_competing_change(self.state, self.action)
            .filter(|_| !self.is_together)
            .map(|at| format!("another change followed at {}", at.clock_on(done.unwrap_or(at))));
        let reported = self.state.stated_outcome(self.action.id);
        let contrary = reported.filter(|reported| *reported != measured).map(describe_report);
        change.into_iter().chain(contrary).collect()
    }

    /// The sentence of the last measurement, even an outdated one, or else its medians. In note markup.
    pub fn describe_figures(&self) -> Option<String> {
        match self.state.find_assessment(self.action) {
            Some(assessment) => Some(VerdictSentence::new(self.state, &assessment).to_markup()),
            None => self.describe_change(),
        }
    }

    /// Like [`Self::describe_figures`], for a page that has the statistics in a table.
    pub fn describe_figures_plainly(&self) -> Option<String> {
        if self.state.find_assessment(self.action).is_some() {
            return self.describe_figures();
        }
        let (_, before, after) = self.action.measured.as_ref()?;
        Some(describe_change_plainly(self.state, before, after))
    }

    /// What follows the action's text in a title.
    pub fn describe_for_title(&self) -> String {
        let stage = measurement_stage(self.state, self.action);
        let is_by_medians = stage == Some(MeasurementStage::Final) && self.assessment.is_none();
        let has_no_outcome = stage.is_none() && self.state.stated_outcome(self.action.id).is_none();
        if is_by_medians || has_no_outcome {
            describe_effect(self.action)
        } else {
            self.name_with_caveats()
        }
    }

    /// The API's `summary`: the label, with the caveats and what the rules did in parentheses.
    pub fn summarize(&self) -> String {
        add_notes(self.choose_label(), &self.list_notes(Assessment::list_remarks))
    }

    /// The API's `change`: the values before and after a measured action, in note markup.
    pub fn describe_change(&self) -> Option<String> {
        let (_, before, after) = self.action.measured.as_ref()?;
        Some(match self.state.find_assessment(self.action) {
            // The summary of an early reading already says how much was measured.
            Some(found) if found.is_early() => found.describe_values(),
            Some(found) => format!("{} ({})", found.describe_values(), found.describe_extent()),
            None => describe_change(before, after),
        })
    }

    /// `list_remarks` chooses what the notes tell of an assessment.
    pub(crate) fn list_notes(&self, list_remarks: fn(&Assessment) -> Vec<String>) -> Vec<String> {
        let mut notes: Vec<_> =
            self.caveat.map(|caveat| caveat.label().to_owned()).into_iter().collect();
        if let Some(assessment) = &self.assessment {
            notes.extend(assessment.is_early().then(|| assessment.describe_extent()));
            notes.extend(list_remarks(assessment));
        }
        notes.extend(self.list_objections());
        if self.status == ActionStatus::Inconclusive {
            notes.extend(self.state.stated_outcome(self.action.id).map(describe_report));
        }
        notes
    }

    pub(super) fn choose_label(&self) -> String {
        match (&self.assessment, self.status) {
            _ if self.has_helped_for_a_time() => "Helped for a time".to_owned(),
            (Some(assessment), _) => assessment.name_verdict(),
            (None, ActionStatus::Inconclusive) => self.label_inconclusive_medians(),
            (None, ActionStatus::NotMeasured) if self.action.expects.is_some() => {
                match effect_windows(self.state, self.action) {
                    Some((_, after)) if after.start == after.end => {
                        Judgement::CutShort.label().to_owned()
                    }
                    _ => "Effect not measured yet".to_owned(),
                }
            }
            (None, status) => status.label().to_owned(),
        }
    }

    fn label_inconclusive_medians(&self) -> String {
        let early = early_verdict(self.action);
        let is_unchanged = early.is_none_or(|verdict| verdict == Verdict::None)
            && self.action.is_still_failing(self.state);
        match measurement_stage(self.state, self.action) {
            Some(MeasurementStage::Early) if is_unchanged => "Still failing so far".to_owned(),
            Some(MeasurementStage::Final) if is_unchanged => "Still failing".to_owned(),
            Some(MeasurementStage::Early) => {
                let reading = match early {
                    Some(Verdict::None) => "unchanged",
                    Some(verdict) => verdict.label(),
                    None => "too few samples",
                };
                format!("Early reading: {reading} so far")
            }
            Some(MeasurementStage::IncludesAction(other)) => {
                format!("Needs measuring again: the windows include {other}")
            }
            Some(MeasurementStage::IncludesHealthyTime) => {
                "Needs measuring again: the windows include time before the incident".to_owned()
            }
            Some(MeasurementStage::Final) | None => ActionStatus::Inconclusive.label().to_owned(),
        }
    }
}

fn describe_report(reported: StatedOutcome) -> String {
    format!("reported: {}", reported.label())
}

fn add_notes(label: String, notes: &[String]) -> String {
    if notes.is_empty() { label } else { format!("{label} ({})", notes.join("; ")) }
}
