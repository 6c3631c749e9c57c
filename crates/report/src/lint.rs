//! Finds open points to resolve before publishing a post-mortem. They never block an export.

mod gaps;
mod printed;
mod summary;
mod wording;

pub(crate) use gaps::list_gaps;
pub use gaps::{IMPACT_GAP, UNRESOLVED_GAP};
pub(super) use printed::keep_printed;
pub(super) use summary::list_open_points;
pub(super) use wording::{WordingFault, check_typed_section};

use ledger::id::{
    ActionId, AnyId, ContradictionId, FindingId, FollowUpId, HypothesisId, ParagraphId, QuestionId,
};
use ledger::model::authoring::SectionKey;
use ledger::model::command::ReportField;
use ledger::model::event::{Milestone, Part};
use ledger::model::publication::Place;
use ledger::model::state::State;
use ledger::rules::action_status::pending_actions;
use ledger::rules::retraction_impact::{RetractionImpact, needs_no_review};
use ledger::rules::steps::rows::list_steps;
use ledger::rules::{
    Absence, HypothesisState, Unmeasured, Verdict, absence_of_finding, current_verdict,
    explanations, find_key_times, missing_milestones, state_of,
};
use ledger::text::citations;
use serde::{Deserialize, Serialize};

/// An open point in the post-mortem.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Lint {
    /// A relative time, such as "yesterday".
    RelativeTime {
        place: Place,
        words: String,
    },
    /// An item depends on a retracted claim and has not been reaffirmed.
    RestsOnFallen(AnyId),
    /// The text at this location depends on a retracted claim.
    TextRestsOnFallen(Place),
    /// A finding relies on a zero or empty result that no control has verified.
    AbsenceUnproven {
        finding: FindingId,
        absence: Absence,
    },
    OpenQuestion(QuestionId),
    OpenContradiction(ContradictionId),
    /// An untested hypothesis.
    NeverAttacked(HypothesisId),
    /// The proposed cause was later refuted.
    CauseRefuted(HypothesisId),
    /// An action whose effect was not measured.
    Unmeasured {
        action: ActionId,
        why: Unmeasured,
    },
    /// A paragraph with conflicting edits.
    Conflict(ParagraphId),
    /// An open follow-up has no owner, due date, ticket or related claim.
    FollowUpLacks {
        follow_up: FollowUpId,
        /// The missing fields, as display text.
        lacks: String,
    },
    /// The finding's fix has not been checked.
    MendUnchecked(FindingId),
    /// A check showed that the fix does not address the finding.
    MendMisses(FindingId),
    /// A milestone was reached but has no timeline entry.
    NoMoment(Milestone),
}

impl Lint {
    pub fn message(&self) -> String {
        match self {
            Self::RelativeTime { place, words } => {
                format!(
                    "{} {}",
                    name_place(*place),
                    WordingFault::RelativeTime(words.clone()).describe()
                )
            }
            Self::RestsOnFallen(id) => format!("{id} depends on a retracted claim"),
            Self::TextRestsOnFallen(place) => {
                format!("{} depends on a retracted claim", name_place(*place))
            }
            Self::AbsenceUnproven { finding, absence: Absence::ControlFailed { control } } => {
                format!(
                    "{finding} relies on a zero whose control query also found nothing ({control})"
                )
            }
            Self::AbsenceUnproven { finding, .. } => {
                format!("{finding} relies on an unverified zero")
            }
            Self::OpenQuestion(question) => format!("{question} is open"),
            Self::OpenContradiction(contradiction) => format!("{contradiction} is not explained"),
            Self::NeverAttacked(hypothesis) => format!("{hypothesis} was never tested"),
            Self::CauseRefuted(hypothesis) => {
                format!("{hypothesis} was marked as the root cause and later ruled out")
            }
            Self::Unmeasured { action, why: Unmeasured::NoExpectation } => {
                format!("{action} has no recorded outcome")
            }
            Self::Unmeasured { action, why: Unmeasured::TooFewPoints } => {
                format!("{action} has no conclusive measurement")
            }
            Self::Unmeasured { action, .. } => format!("{action} has not been measured"),
            Self::Conflict(paragraph) => format!("{paragraph} has conflicting edits"),
            Self::FollowUpLacks { follow_up, lacks } => format!("{follow_up} has {lacks}"),
            Self::MendUnchecked(finding) => format!("{finding} has a fix that nobody has checked"),
            Self::MendMisses(finding) => format!("{finding} has a fix that does not address it"),
            Self::NoMoment(milestone) => {
                format!("The milestone \"{}\" has no time", milestone.as_str())
            }
        }
    }

    /// The item to open in order to resolve this point, if it concerns one.
    pub fn target(&self) -> Option<AnyId> {
        match self {
            Self::RelativeTime { place, .. } | Self::TextRestsOnFallen(place) => match place {
                Place::Impact | Place::Stand | Place::Part(_) => None,
                Place::Thing(id) => Some(*id),
            },
            Self::RestsOnFallen(id) => Some(*id),
            Self::AbsenceUnproven { finding, .. } => Some((*finding).into()),
            Self::OpenQuestion(id) => Some((*id).into()),
            Self::OpenContradiction(id) => Some((*id).into()),
            Self::NeverAttacked(id) | Self::CauseRefuted(id) => Some((*id).into()),
            Self::Unmeasured { action, .. } => Some((*action).into()),
            Self::Conflict(id) => Some((*id).into()),
            Self::FollowUpLacks { follow_up, .. } => Some((*follow_up).into()),
            Self::MendUnchecked(finding) | Self::MendMisses(finding) => Some((*finding).into()),
            Self::NoMoment(_) => None,
        }
    }
}

/// Returns all open points in reading order.
pub fn lint(state: &State) -> Vec<Lint> {
    let impact = RetractionImpact::of(state);
    let mut lints = Vec::new();
    for check in
        [check_sections, check_note, check_timeline, check_findings, check_hypotheses, check_tasks]
    {
        check(state, &impact, &mut lints);
    }
    let open = state.questions.values().filter(|question| state.is_open(question));
    // An unanswered refuter is reported through its hypothesis.
    lints.extend(
        open.filter(|question| question.refutes.is_none())
            .map(|question| Lint::OpenQuestion(question.id)),
    );
    lints
}

fn check_sections(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    let conclusion = |part, field| (Place::Part(part), state.report_field(field));
    let texts = [
        (Place::Impact, state.impact.last().map(|latest| &**latest)),
        (Place::Stand, state.stand.last().map(|latest| &**latest)),
        conclusion(Part::Hypotheses, ReportField::RootCause),
        conclusion(Part::Actions, ReportField::Resolution),
    ];
    let parts = state.parts.iter().map(|(part, written)| (Place::Part(*part), &**written));
    for (place, written) in
        texts.into_iter().filter_map(|(place, text)| Some((place, text?))).chain(parts)
    {
        let printed = keep_printed(state, place, &written.text);
        let mut cites = written.cites.clone();
        if printed != written.text {
            let remaining = citations(&printed);
            cites.retain(|cite| remaining.iter().any(|(id, _)| *id == cite.id));
        }
        check_wording(place, &printed, lints);
        lints.extend(impact.for_citations(state, &cites).map(|_| Lint::TextRestsOnFallen(place)));
    }
}

fn check_wording(place: Place, text: &str, lints: &mut Vec<Lint>) {
    let times = wording::list_relative_times(text);
    lints.extend(times.map(|words| Lint::RelativeTime { place, words }));
}

fn check_note(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    for paragraph in state.paragraphs.values().filter(|paragraph| !state.is_retracted(paragraph.id))
    {
        for version in
            paragraph.versions.iter().filter(|version| paragraph.heads.contains(&version.stamp.seq))
        {
            check_wording(Place::Thing(paragraph.id.into()), &version.text, lints);
        }
        lints.extend((paragraph.heads.len() > 1).then_some(Lint::Conflict(paragraph.id)));
        check_dependencies(impact, paragraph.id.into(), lints);
    }
}

fn check_timeline(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    let has_timeline = !state.is_section_removed(SectionKey::TIMELINE);
    let rows = state.read_section_edits(&SectionKey::TIMELINE.into()).rows;
    for entry in state.timeline_entries().filter(|entry| !state.is_retracted(entry.id)) {
        let is_printed = has_timeline
            && rows.iter().all(|choice| choice.is_shown || choice.row != entry.id.to_string());
        if is_printed {
            check_wording(Place::Thing(entry.id.into()), &entry.text, lints);
        }
        check_dependencies(impact, entry.id.into(), lints);
    }
    // The time of a fix says when the incident was mitigated.
    let has_fix = find_key_times(state).fix.is_some() && !state.predates_editor();
    let mut missing = missing_milestones(state);
    missing.retain(|milestone| *milestone != Milestone::Mitigated || !has_fix);
    lints.extend(missing.into_iter().map(Lint::NoMoment));
}

fn check_findings(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    for finding in state.findings.values().filter(|finding| !state.is_retracted(finding.id)) {
        let unproven = absence_of_finding(state, finding).filter(|absence| !absence.holds());
        lints
            .extend(unproven.map(|absence| Lint::AbsenceUnproven { finding: finding.id, absence }));
        lints.extend(finding.mended.as_ref().and_then(|fix| match &fix.checked {
            None => Some(Lint::MendUnchecked(finding.id)),
            Some((_, false, _)) => Some(Lint::MendMisses(finding.id)),
            Some((_, true, _)) => None,
        }));
        check_dependencies(impact, finding.id.into(), lints);
    }
}

fn check_hypotheses(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    let explained = explanations(state);
    for hypothesis in state.list_hypotheses() {
        match state_of(state, hypothesis) {
            HypothesisState::Untested if state.superseded_by(hypothesis.id).is_none() => {
                lints.push(Lint::NeverAttacked(hypothesis.id))
            }
            HypothesisState::Surviving(_)
                if explained.iter().any(|cause| cause.id == hypothesis.id)
                    && hypothesis.refuters.iter().all(|test| test.looks.is_empty()) =>
            {
                lints.push(Lint::NeverAttacked(hypothesis.id))
            }
            HypothesisState::Refuted if hypothesis.cause.is_some() => {
                lints.push(Lint::CauseRefuted(hypothesis.id))
            }
            _ => {}
        }
        if needs_no_review(state, hypothesis.id.into()) {
            continue;
        }
        if hypothesis.steps.is_some()
            && list_steps(state, hypothesis)
                .iter()
                .any(|step| step.is_flagged && !step.is_retracted)
        {
            lints.push(Lint::TextRestsOnFallen(Place::Thing(hypothesis.id.into())));
        } else {
            check_dependencies(impact, hypothesis.id.into(), lints);
        }
    }
    for contradiction in state.contradictions.values() {
        lints.extend(
            contradiction.explained.is_none().then_some(Lint::OpenContradiction(contradiction.id)),
        );
        check_dependencies(impact, contradiction.id.into(), lints);
    }
}

fn check_tasks(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    for action in state.actions.values() {
        if let Some(Verdict::Unmeasured(why)) = current_verdict(state, action)
            && state.stated_outcome(action.id).is_none()
        {
            lints.push(Lint::Unmeasured { action: action.id, why });
        }
        check_dependencies(impact, action.id.into(), lints);
    }
    if state.past_onset().is_some() {
        let why = Unmeasured::NoExpectation;
        lints.extend(
            pending_actions(state).map(|action| Lint::Unmeasured { action: action.id, why }),
        );
    }
    for follow_up in state.follow_ups.values().filter(|follow_up| follow_up.closed.is_none()) {
        let lacks = [
            follow_up.owner.is_empty().then_some("no owner"),
            follow_up.due.is_none().then_some("no due date"),
            follow_up.ticket.is_empty().then_some("no ticket"),
            (follow_up.answers.is_none() && follow_up.cites.is_empty())
                .then_some("no claim that it addresses"),
        ];
        let lacks: Vec<&str> = lacks.into_iter().flatten().collect();
        if !lacks.is_empty() {
            lints.push(Lint::FollowUpLacks { follow_up: follow_up.id, lacks: lacks.join(", ") });
        }
        check_dependencies(impact, follow_up.id.into(), lints);
    }
}

fn check_dependencies(impact: &RetractionImpact, id: AnyId, lints: &mut Vec<Lint>) {
    lints.extend(impact.for_item(id).map(|_| Lint::RestsOnFallen(id)));
}

pub(crate) fn name_place(place: Place) -> String {
    match place {
        Place::Impact => "The impact".to_owned(),
        Place::Stand => "The status summary".to_owned(),
        Place::Part(part) => format!("The text of \"{}\"", super::sections::heading(part)),
        Place::Thing(id) => id.to_string(),
    }
}
