//! What any page needs in order to list or record a finding. Its texts are plain and finished, so
//! that a page can show them without the incident's state.

use crate::hypothesis_board::hypothesis_summaries;
use crate::hypothesis_standing::describe_standing;
use ledger::id::{ActorId, FindingId, HypothesisId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::state::{Hypothesis, State};
use ledger::rules::steps::rows::{find_own_hypothesis, main_hypothesis};
use ledger::rules::{self, DismissalKind, SupportConflict};
use ledger::text::{one_line, skip_cited_lines};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Enough for two sentences. A longer side ends in an ellipsis.
const MAX_SIDE_CHARS: usize = 300;
/// A list of options is as wide as its longest text.
const MAX_CHOICE_CHARS: usize = 70;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClaimContext {
    /// Findings are grouped by author to keep this list small, because it is sent with every page.
    authors: Vec<Author>,
    /// In the order of their IDs, so that a list does not move while someone chooses from it.
    pub hypotheses: Vec<HypothesisChoice>,
    /// The hypothesis that the Hypotheses page features.
    pub main: Option<HypothesisId>,
    pub conflicts: Vec<ConflictRow>,
}

/// A member, and their findings in one stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Author {
    pub name: String,
    /// The stream's name.
    pub stream: String,
    /// Sorted.
    findings: Vec<FindingId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HypothesisChoice {
    pub id: HypothesisId,
    /// Such as `The disks are slow (Ruled out, H-2)`.
    pub label: String,
    /// The title alone, for use in a sentence.
    #[serde(default)]
    pub title: String,
    /// The label of its [`DismissalKind`], if it is dismissed.
    pub dismissal: Option<String>,
    /// The members whose steps join it unless they choose another.
    #[serde(default)]
    pub default_for: Vec<ActorId>,
}

/// A [`SupportConflict`] with both sides in words.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConflictRow {
    pub hypothesis: HypothesisId,
    /// Such as `a hypothesis that was ruled out has support`.
    pub headline: String,
    /// The hypothesis, each supporting finding, then the reason for the dismissal.
    pub sides: Vec<ConflictSide>,
    /// The name of the command that makes the hypothesis a possible cause again.
    pub reopen_label: String,
    /// The name of the command that confirms the dismissal.
    pub keep_label: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConflictSide {
    /// Such as `Finding by Ben`.
    pub label: String,
    pub text: String,
}

impl ClaimContext {
    pub fn new(state: &State, names: &Names) -> Self {
        let conflicts = rules::list_support_conflicts(state);
        Self {
            authors: list_authors(state, names),
            hypotheses: list_choices(state),
            main: main_hypothesis(state),
            conflicts: conflicts.iter().map(|one| ConflictRow::new(state, names, one)).collect(),
        }
    }

    pub fn find_author(&self, id: FindingId) -> Option<&Author> {
        self.authors.iter().find(|author| author.findings.binary_search(&id).is_ok())
    }
}

impl ConflictRow {
    pub fn new(state: &State, names: &Names, conflict: &SupportConflict<'_>) -> Self {
        let SupportConflict { hypothesis, dismissal, .. } = *conflict;
        let id = hypothesis.id;
        let mut sides = vec![ConflictSide::new("Hypothesis".to_owned(), &hypothesis.text)];
        for finding in &conflict.findings {
            let label = format!("Finding by {}", find_name(names, &finding.recorded.by));
            sides.push(ConflictSide::new(label, skip_cited_lines(&finding.text)));
        }
        let dismisser = find_name(names, &dismissal.stamp.by);
        let label = format!("Why {dismisser} {}", describe_act(dismissal.kind));
        let reason = explain_dismissal(state, hypothesis, dismissal.kind);
        sides.extend(reason.map(|reason| ConflictSide::new(label, &reason)));
        Self {
            hypothesis: id,
            headline: conflict.describe_in_general(),
            sides,
            reopen_label: name_reopening(id, dismissal.kind),
            keep_label: format!("Keep it {}", dismissal.kind.label()),
        }
    }
}

impl ConflictSide {
    fn new(label: String, markdown: &str) -> Self {
        Self { label, text: one_line(markdown, MAX_SIDE_CHARS) }
    }
}

/// A retraction is final, so a retracted hypothesis returns under a new ID.
pub fn name_reopening(id: HypothesisId, kind: DismissalKind) -> String {
    match kind {
        DismissalKind::RuledOut | DismissalKind::Superseded => format!("Reopen {id}"),
        DismissalKind::Retracted => format!("Propose {id} again"),
    }
}

fn describe_act(kind: DismissalKind) -> &'static str {
    match kind {
        DismissalKind::RuledOut => "ruled it out",
        DismissalKind::Superseded => "superseded it",
        DismissalKind::Retracted => "retracted it",
    }
}

/// In Markdown.
fn explain_dismissal(
    state: &State,
    hypothesis: &Hypothesis,
    kind: DismissalKind,
) -> Option<String> {
    match kind {
        DismissalKind::RuledOut => rules::explain_ruling_out(state, hypothesis),
        DismissalKind::Retracted => Some(state.retraction_of(hypothesis.id)?.why.clone()),
        DismissalKind::Superseded => {
            let successor = state.hypotheses.get(&state.superseded_by(hypothesis.id)?)?;
            Some(format!("This replaces it: {}", successor.text))
        }
    }
}

fn list_authors(state: &State, names: &Names) -> Vec<Author> {
    let mut groups: BTreeMap<(&ActorId, &StreamKey), Vec<FindingId>> = BTreeMap::new();
    for finding in state.findings.values() {
        groups.entry((&finding.recorded.by, &finding.stream)).or_default().push(finding.id);
    }
    let to_author = |((actor, key), findings): ((&ActorId, &StreamKey), Vec<FindingId>)| Author {
        name: name_author(names, actor),
        stream: state.stream(key).map_or(&key.0, |stream| &stream.name).clone(),
        findings,
    };
    groups.into_iter().map(to_author).collect()
}

fn list_choices(state: &State) -> Vec<HypothesisChoice> {
    let main = main_hypothesis(state);
    let mut members: BTreeMap<Option<HypothesisId>, Vec<ActorId>> = BTreeMap::new();
    for member in state.members.keys() {
        members.entry(find_own_hypothesis(state, main, member)).or_default().push(member.clone());
    }
    let mut choices = Vec::new();
    for summary in hypothesis_summaries(state) {
        let Some(hypothesis) = state.hypotheses.get(&summary.id) else { continue };
        let dismissal = rules::find_dismissal(state, hypothesis);
        let title = evidence::display::shorten(&summary.title, MAX_CHOICE_CHARS);
        choices.push(HypothesisChoice {
            id: summary.id,
            label: format!("{title} ({}, {})", describe_standing(state, summary.id), summary.id),
            title,
            dismissal: dismissal.map(|dismissal| dismissal.kind.label().to_owned()),
            default_for: members.remove(&Some(summary.id)).unwrap_or_default(),
        });
    }
    choices.sort_by_key(|choice| choice.id);
    choices
}

/// A reader weighs an agent's finding differently, so the byline says so unless the name does.
fn name_author(names: &Names, actor: &ActorId) -> String {
    let name = find_name(names, actor);
    let is_agent = names.0.get(actor).is_some_and(|known| known.agent);
    if is_agent && !name.to_lowercase().contains("agent") {
        format!("{name} (agent)")
    } else {
        name.to_owned()
    }
}

fn find_name<'a>(names: &'a Names, actor: &'a ActorId) -> &'a str {
    names.0.get(actor).map_or(&actor.0, |known| &known.name)
}
