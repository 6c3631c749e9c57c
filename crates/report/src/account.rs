//! What follows page one: how it happened, how that was tested, what was ruled out, and when.

mod disputes;
mod retractions;
mod steps;

pub(super) use disputes::build_dispute_appendix;
pub(super) use steps::{quote_step, tag_dispute};

use super::own_sections::WrittenAccount;
use super::sections::{heading, prose, prose_blocks};
use super::summary::state_hypothesis;
use super::{Block, timeline, verdicts};
use crate::model::{Content, Placement, ReportSection};
use ledger::id::FindingId;
use ledger::model::actor::Names;
use ledger::model::authoring::SectionKey;
use ledger::model::event::{Part, Profile};
use ledger::model::publication::section_text;
use ledger::model::state::{Hypothesis, State};
use ledger::rules::titles::short_title;
use ledger::rules::{explanations, root_causes};
use retractions::Retractions;
use std::collections::BTreeSet;
use steps::StepWriter;

/// More retracted claims than this would bury the causes that were ruled out.
const MAX_RETRACTIONS: usize = 3;

/// What the record gives for the sections after page one. The outline says which are printed.
pub(super) struct Account {
    pub sections: Vec<ReportSection>,
    /// The retracted claims that end "Ruled out", whatever an author types there.
    pub retracted: Vec<Content>,
    /// The findings whose whole text the sections have. The appendix lists all the others.
    pub quoted: BTreeSet<FindingId>,
}

/// Only the internal version has retracted claims, and proofs for the causes that were ruled out.
pub(super) fn build(state: &State, names: &Names, profile: Profile) -> Account {
    let section = |anchor: &str, heading: &str, content: Vec<Content>| {
        ReportSection::new(anchor, heading, Placement::Account, content)
    };
    let written = |part: Part| {
        let content = prose_blocks(state.parts.get(&part)).into_iter().map(Content::Block);
        section(part.anchor(), heading(part), content.collect())
    };
    let is_internal = profile == Profile::Internal;
    let causes = explanations(state);
    let retractions =
        if is_internal { Retractions::of(state, names) } else { Retractions::default() };
    let mut writer = StepWriter::new(state, names, retractions);
    let mut reasons = BTreeSet::new();
    let mut ruled_out: Vec<_> = verdicts::list_ruled_out(state, &mut reasons).into_iter().collect();
    if is_internal {
        ruled_out.extend(writer.list_seen_proofs(&reasons));
    }
    let explanation = if causes.is_empty() {
        writer.list_known_facts(&reasons)
    } else {
        explain(state, &causes, &reasons, &mut writer)
    };
    let retracted =
        if is_internal { summarize_retractions(state, names, &explanation) } else { Vec::new() };
    let mut quoted = writer.list_quoted().clone();
    quoted.retain(|_| state.follows_record(SectionKey::STEPS) || state.predates_editor());
    let tests = list_tests(state, &causes, &mut quoted);
    quoted.extend(reasons);
    let quoting = [SectionKey::STEPS, SectionKey::TESTS, SectionKey::RULED_OUT];
    if !quoting.into_iter().all(|key| state.follows_record(key)) {
        quoted.clear();
    }
    let rows = timeline::list_rows(state, names, profile);
    let timeline = if rows.is_empty() { Vec::new() } else { vec![Content::Timeline(rows)] };
    let WrittenAccount { narrative, own_sections } = WrittenAccount::of(state, Placement::Account);
    let mut sections = vec![
        narrative,
        section(SectionKey::STEPS, name_explanation(state, &causes), explanation),
        written(Part::Findings),
        section(SectionKey::TESTS, &name_tests(state, &causes), tests),
        section(SectionKey::RULED_OUT, "Ruled out", ruled_out),
        section(
            "undecided",
            "Other hypotheses",
            verdicts::list_undecided(state).into_iter().collect::<Vec<_>>(),
        ),
        written(Part::NotKnown),
        section(SectionKey::TIMELINE, "Timeline", timeline),
    ];
    sections.extend(own_sections);
    Account { sections, retracted, quoted }
}

/// The retracted claims that no printed step has, or their number if there are many.
fn summarize_retractions(state: &State, names: &Names, steps: &[Content]) -> Vec<Content> {
    let printed = if state.follows_record(SectionKey::STEPS) { steps } else { &[] };
    match list_other_retractions(state, names, printed.iter()) {
        claims if claims.len() <= MAX_RETRACTIONS => claims,
        claims => {
            let pointer = format!("The appendix has {} claims that were retracted.", claims.len());
            vec![Content::Block(prose(pointer))]
        }
    }
}

/// The appendix that keeps every retraction in the internal version, whatever its author removes.
pub(super) fn append_retractions(state: &State, names: &Names, sections: &mut Vec<ReportSection>) {
    let printed = sections.iter().flat_map(|section| &section.content);
    let claims = list_other_retractions(state, names, printed);
    let heading = "Appendix: claims that were retracted";
    sections.push(ReportSection::new("retracted", heading, Placement::Appendix, claims));
}

fn list_other_retractions<'a>(
    state: &State,
    names: &Names,
    printed: impl Iterator<Item = &'a Content>,
) -> Vec<Content> {
    let shown: Vec<_> = printed.flat_map(Content::list_retracted_claims).collect();
    let claims = Retractions::of(state, names).into_remaining().into_iter();
    claims.filter(|claim| !shown.contains(&claim)).map(Content::Retracted).collect()
}

/// Only the story of a root cause is called "How it happened".
fn name_explanation(state: &State, causes: &[&Hypothesis]) -> &'static str {
    let has_steps = causes.iter().any(|cause| !state.steps(cause.id).is_empty());
    let is_marked = !root_causes(state).is_empty();
    match (has_steps, is_marked) {
        _ if causes.is_empty() => "What is known",
        (false, true) if state.predates_editor() => "Evidence for the root cause",
        (_, true) => "How it happened",
        (true, false) => "How it may have happened",
        (false, false) => "Evidence for the leading hypothesis",
    }
}

fn name_tests(state: &State, causes: &[&Hypothesis]) -> String {
    let count: usize = causes.iter().map(|cause| cause.refuters.len()).sum();
    let subject = match root_causes(state).len() {
        0 => "leading hypothesis",
        1 => "root cause",
        _ => "root causes",
    };
    format!("{} of the {subject}", if count == 1 { "Test" } else { "Tests" })
}

fn explain(
    state: &State,
    causes: &[&Hypothesis],
    reasons: &BTreeSet<FindingId>,
    writer: &mut StepWriter<'_>,
) -> Vec<Content> {
    let written = section_text(state, Part::Hypotheses);
    let mut content = Vec::new();
    for cause in causes {
        let hypothesis = state_hypothesis(state, cause);
        let steps = writer.explain(cause, reasons);
        // A written root cause replaces the hypothesis on page one. The steps and tests are about
        // the hypothesis, so quote it here.
        if written.is_some_and(|written| written != hypothesis)
            && state.find_conclusion(cause.id).is_none()
        {
            content.push(Content::Block(prose(format!("**Hypothesis:** {hypothesis}"))));
        } else if causes.len() > 1 && !steps.is_empty() {
            content.push(name_cause(state, cause));
        }
        content.extend(steps);
    }
    content
}

fn list_tests(
    state: &State,
    causes: &[&Hypothesis],
    quoted: &mut BTreeSet<FindingId>,
) -> Vec<Content> {
    let mut content = Vec::new();
    for cause in causes {
        let Some(tests) = verdicts::list_tests(state, cause, quoted) else { continue };
        if causes.len() > 1 {
            content.push(name_cause(state, cause));
        }
        content.push(tests);
    }
    content
}

fn name_cause(state: &State, cause: &Hypothesis) -> Content {
    Content::Block(Block::Heading(short_title(state, cause.id.into(), &cause.text)))
}
