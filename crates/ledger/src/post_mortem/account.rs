//! What follows page one: how it happened, how that was tested, what was ruled out, and when.

mod retractions;
mod steps;

pub(super) use steps::{quote_step, tag_dispute};

use super::own_sections::WrittenAccount;
use super::report::{Content, Placement, ReportSection};
use super::sections::{heading, prose, prose_blocks};
use super::summary::state_hypothesis;
use super::{Block, timeline, verdicts};
use crate::id::FindingId;
use crate::model::actor::Names;
use crate::model::event::{Part, Profile};
use crate::model::publication::section_text;
use crate::model::state::{Hypothesis, State};
use crate::rules::titles::short_title;
use crate::rules::{explanations, root_causes};
use retractions::Retractions;
use std::collections::BTreeSet;
use steps::StepWriter;

const RULED_OUT: &str = "ruled-out";
const RULED_OUT_HEADING: &str = "Ruled out";
/// More retracted claims than this would bury the causes that were ruled out.
const MAX_RETRACTIONS: usize = 3;

/// The part of the internal version that follows page one.
pub(super) struct Account {
    pub sections: Vec<ReportSection>,
    /// The findings whose whole text the sections have. The appendix lists all the others.
    pub quoted: BTreeSet<FindingId>,
}

pub(super) fn build_internal(state: &State, names: &Names) -> Account {
    let section = |anchor: &str, heading: &str, content: Vec<Content>| {
        ReportSection::new(anchor, heading, Placement::Account, content)
    };
    let written = |part| build_written(state, part, Placement::Account);
    let causes = explanations(state);
    let mut writer = StepWriter::new(state, names, Retractions::of(state, names));
    let mut reasons = BTreeSet::new();
    let mut ruled_out = Vec::from_iter(verdicts::list_ruled_out(state, &mut reasons));
    ruled_out.extend(writer.list_seen_proofs(&reasons));
    let explanation = if causes.is_empty() {
        writer.list_known_facts(&reasons)
    } else {
        explain(state, &causes, &mut writer)
    };
    let WrittenAccount { narrative, own_sections } = WrittenAccount::of(state, Placement::Account);
    let mut sections = vec![
        narrative,
        section("proof", name_explanation(state, &causes), explanation),
        written(Part::Findings),
    ];
    let mut quoted = writer.list_quoted().clone();
    let tests = list_tests(state, &causes, &mut quoted);
    quoted.extend(reasons);
    let mut retracted: Vec<Content> =
        writer.into_unplaced_retractions().into_iter().map(Content::Retracted).collect();
    if retracted.len() <= MAX_RETRACTIONS {
        ruled_out.append(&mut retracted);
    } else {
        let pointer = format!("The appendix has {} claims that were retracted.", retracted.len());
        ruled_out.push(Content::Block(prose(pointer)));
    }
    let undecided = Vec::from_iter(verdicts::list_undecided(state));
    sections.extend([
        section("tests", &name_tests(state, &causes), tests),
        section(RULED_OUT, RULED_OUT_HEADING, ruled_out),
        section("undecided", "Other hypotheses", undecided),
        written(Part::NotKnown),
    ]);
    let rows = timeline::list_rows(state, names, Profile::Internal);
    if !rows.is_empty() {
        sections.push(section("timeline", "Timeline", vec![Content::Timeline(rows)]));
    }
    sections.extend(own_sections);
    let heading = "Appendix: claims that were retracted";
    sections.push(ReportSection::new("retracted", heading, Placement::Appendix, retracted));
    Account { sections, quoted }
}

/// The sections of the management version that continue page one.
pub(super) fn build_management(state: &State) -> Vec<ReportSection> {
    let placement = Placement::PageOne;
    let ruled_out = Vec::from_iter(verdicts::list_ruled_out(state, &mut BTreeSet::new()));
    let WrittenAccount { narrative, own_sections } = WrittenAccount::of(state, placement);
    let mut sections = vec![
        narrative,
        ReportSection::new(RULED_OUT, RULED_OUT_HEADING, placement, ruled_out),
        build_written(state, Part::NotKnown, placement),
    ];
    sections.extend(own_sections);
    sections
}

fn build_written(state: &State, part: Part, placement: Placement) -> ReportSection {
    let content = prose_blocks(state.parts.get(&part)).into_iter().map(Content::Block).collect();
    ReportSection::new(part.anchor(), heading(part), placement, content)
}

/// Only steps that a person wrote for a root cause are called "How it happened".
fn name_explanation(state: &State, causes: &[&Hypothesis]) -> &'static str {
    let has_steps = causes.iter().any(|cause| !state.steps(cause.id).is_empty());
    let is_marked = !root_causes(state).is_empty();
    match (has_steps, is_marked) {
        _ if causes.is_empty() => "What is known",
        (true, true) => "How it happened",
        (true, false) => "How it may have happened",
        (false, true) => "Evidence for the root cause",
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

fn explain(state: &State, causes: &[&Hypothesis], writer: &mut StepWriter<'_>) -> Vec<Content> {
    let written = section_text(state, Part::Hypotheses);
    let mut content = Vec::new();
    for cause in causes {
        let hypothesis = state_hypothesis(state, cause);
        let steps = writer.explain(cause);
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
