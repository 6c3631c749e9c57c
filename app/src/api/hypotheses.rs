//! Hypothesis commands. See [`write`](super::write) for the form conventions.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

#[cfg(feature = "ssr")]
use super::answer::Answer;
use super::codec::Text;
#[cfg(feature = "ssr")]
use super::recipient::Recipient;
use evidence::time::Micros;
use ledger::id::{AnyId, CommandId, HypothesisId, QuestionId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::{Observed, Relation};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::records::Page;
use views::finding_uses::OtherFinding;
use views::hypothesis_board::HypothesisBoard;
use views::hypothesis_review::HypothesisReviews;
use views::hypothesis_table::HypothesisTable;

#[cfg(feature = "ssr")]
use super::request::{
    execute, incident_times, invalid, parse_any_ids, parse_id, parse_refuters, request_context,
};
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, HypothesisCommand, ItemCommand};
#[cfg(feature = "ssr")]
use services::batch::Batch;

/// Records an idea that has no refuter yet.
#[server(prefix = "/rpc", endpoint = "note-hunch")]
pub async fn note_hunch(
    slug: Slug,
    command_id: CommandId,
    text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Hypothesis(HypothesisCommand::NoteHunch { text })).await
}

/// Proposes a hypothesis with its first refuter, optionally promoting a hunch. A new text without a
/// refuter becomes a hunch.
#[server(prefix = "/rpc", endpoint = "propose-hypothesis")]
pub async fn propose_hypothesis(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] hunch: String,
    text: String,
    #[server(default)] asked: String,
    #[server(default)] observation: String,
    stream: StreamKey,
    #[server(default)] component: String,
    #[server(default)] from: String,
    #[server(default)] to: String,
) -> Result<CommandResult, ApiError> {
    let times = incident_times(&slug).await?;
    let recipient = Recipient::read(&slug, stream).await?;
    let stream = recipient.stream.clone();
    let refuters = parse_refuters(&asked, observation, stream, component, (&from, &to), &times)?;
    let command = match parse_id(&hunch)? {
        None if refuters.is_empty() => Command::Hypothesis(HypothesisCommand::NoteHunch { text }),
        hunch => Command::Hypothesis(HypothesisCommand::Propose { hunch, text, refuters }),
    };
    execute(slug, command_id, recipient.address(command)).await
}

/// Adds a refuter to a hypothesis. A hunch becomes a hypothesis with it.
#[server(prefix = "/rpc", endpoint = "add-refuter")]
pub async fn add_refuter(
    slug: Slug,
    command_id: CommandId,
    hypothesis: HypothesisId,
    #[server(default)] asked: String,
    #[server(default)] observation: String,
    stream: StreamKey,
    #[server(default)] component: String,
    #[server(default)] from: String,
    #[server(default)] to: String,
) -> Result<CommandResult, ApiError> {
    let times = incident_times(&slug).await?;
    let recipient = Recipient::read(&slug, stream).await?;
    let stream = recipient.stream.clone();
    let refuters = parse_refuters(&asked, observation, stream, component, (&from, &to), &times)?;
    let state = super::load_snapshot(&slug, None).await?.state;
    let command = match state.hypotheses.get(&hypothesis).filter(|found| found.proposed.is_none()) {
        Some(hunch) => {
            let text = hunch.text.clone();
            Command::Hypothesis(HypothesisCommand::Propose {
                hunch: Some(hypothesis),
                text,
                refuters,
            })
        }
        None => Command::Hypothesis(HypothesisCommand::AddRefuters { hypothesis, refuters }),
    };
    execute(slug, command_id, recipient.address(command)).await
}

/// Records whether the refuting observation was made. A finding in `evidence` stands for the
/// evidence that supports it. An answer in words alone is kept as a statement, and decides nothing.
#[server(prefix = "/rpc", endpoint = "look-for")]
pub async fn look_for(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
    observed: Observed,
    #[server(default)] evidence: String,
    #[server(default)] text: String,
) -> Result<CommandResult, ApiError> {
    let Answer { evidence, text } = Answer::read(&slug, question, evidence, text).await?;
    let is_unproven =
        observed != Observed::CantTell && evidence.is_empty() && !text.trim().is_empty();
    let observed = if is_unproven { Observed::CantTell } else { observed };
    let command = HypothesisCommand::LookFor { question, observed, evidence, text };
    let mut result = execute(slug, command_id, Command::Hypothesis(command)).await?;
    if is_unproven {
        let hint = "Saved as your statement. The test is inconclusive until a result has evidence.";
        result.hint = Some(hint.to_owned());
    }
    Ok(result)
}

/// Relates a hypothesis to another.
#[server(prefix = "/rpc", endpoint = "relate-hypothesis")]
pub async fn relate_hypothesis(
    slug: Slug,
    command_id: CommandId,
    hypothesis: HypothesisId,
    relation: Relation,
    other: HypothesisId,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Hypothesis(HypothesisCommand::Relate { hypothesis, relation, other }),
    )
    .await
}

/// Demotes a hypothesis to a trigger.
#[server(prefix = "/rpc", endpoint = "demote-hypothesis")]
pub async fn demote_hypothesis(
    slug: Slug,
    command_id: CommandId,
    hypothesis: HypothesisId,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Hypothesis(HypothesisCommand::Demote { hypothesis, why }))
        .await
}

/// Records the answer that a hypothesis predicts for a question; an empty answer removes it.
#[server(prefix = "/rpc", endpoint = "expect-answer")]
pub async fn expect_answer(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
    hypothesis: HypothesisId,
    #[server(default)] answer: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Hypothesis(HypothesisCommand::ExpectAnswer { question, hypothesis, answer }),
    )
    .await
}

/// The hypotheses page as of `at`, or the current one.
#[server(prefix = "/rpc", endpoint = "hypothesis-reviews", input = GetUrl, output = Text)]
pub async fn read_reviewed_board(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<(HypothesisBoard, HypothesisReviews)>, ApiError> {
    use views::hypothesis_board::hypothesis_board;
    use views::hypothesis_review::review_hypotheses;

    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let (state, me) = (&snapshot.state, &snapshot.frame.me.actor.id);
    let board = hypothesis_board(state, &snapshot.names, me);
    let view = (board, review_hypotheses(state));
    Ok(Page { frame: snapshot.frame, view })
}

/// The table of hypotheses as of `at`, or the current one.
#[server(prefix = "/rpc", endpoint = "hypothesis-table", input = GetUrl, output = Text)]
pub async fn load_hypothesis_table(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<HypothesisTable, ApiError> {
    let snapshot = super::load_snapshot(&slug, at).await?;
    let me = &snapshot.frame.me.actor.id;
    Ok(views::hypothesis_table::hypothesis_table(&snapshot.state, &snapshot.names, me))
}

/// The findings that no hypothesis lists, as of `at` or now.
#[server(prefix = "/rpc", endpoint = "other-findings", input = GetUrl, output = Text)]
pub async fn load_other_findings(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Vec<OtherFinding>, ApiError> {
    let state = super::load_snapshot(&slug, at).await?.state;
    Ok(views::finding_uses::list_other_findings(&state))
}

/// Keeps a hypothesis ruled out, superseded or retracted although `findings` support it, by
/// recording their conflict as an explained contradiction.
#[server(prefix = "/rpc", endpoint = "keep-dismissed")]
pub async fn keep_dismissed(
    slug: Slug,
    command_id: CommandId,
    hypothesis: HypothesisId,
    findings: String,
    why: String,
) -> Result<CommandResult, ApiError> {
    let state = super::load_snapshot(&slug, None).await?.state;
    let existing = state.hypotheses.get(&hypothesis).ok_or(ApiError::Missing)?;
    let Some(dismissal) = ledger::rules::find_dismissal(&state, existing) else {
        return Err(invalid(&format!("keep {hypothesis} ruled out"), "it was reopened"));
    };
    let findings = parse_any_ids(&findings)?;
    let named: Vec<_> = findings.iter().map(AnyId::to_string).collect();
    let text = format!(
        "{hypothesis} was {}, but is supported by {}.",
        dismissal.kind.label(),
        named.join(", ")
    );
    let sides = std::iter::once(hypothesis.into()).chain(findings).collect();
    let batch = Batch::creating(
        Command::Hypothesis(HypothesisCommand::NoteContradiction { text, sides }),
        move |created| {
            let AnyId::ContradictionId(contradiction) = created else { return Vec::new() };
            vec![Command::Hypothesis(HypothesisCommand::ExplainContradiction {
                contradiction,
                text: why.clone(),
            })]
        },
    );
    execute(slug, command_id, batch).await
}

/// Changes the text and short title of a hypothesis or an action.
#[server(prefix = "/rpc", endpoint = "edit-item")]
pub async fn edit_item(
    slug: Slug,
    command_id: CommandId,
    item: AnyId,
    text: String,
    #[server(default)] title: String,
) -> Result<CommandResult, ApiError> {
    let commands = vec![
        Command::Item(ItemCommand::EditText { item, text }),
        Command::Item(ItemCommand::SetTitle { item, title }),
    ];
    execute(slug, command_id, commands).await
}

/// What [`annotate_item`] says about an item.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Annotation {
    Dispute,
    Withdrawn,
    ContributingFactor,
    SupersededBy,
    AbsorbedBy,
    UnlinkedFinding,
    MergedInto,
    FurtherOnset,
}

#[cfg(feature = "ssr")]
impl Annotation {
    fn label(self) -> &'static str {
        match self {
            Self::Dispute => "dispute",
            Self::Withdrawn => "withdrawal",
            Self::ContributingFactor => "contribution",
            Self::SupersededBy => "replacement",
            Self::AbsorbedBy => "merge",
            Self::UnlinkedFinding => "unlinked finding",
            Self::MergedInto => "original entry",
            Self::FurtherOnset => "further onset",
        }
    }
}

/// Disputes or withdraws a question, changes the role or the findings of a hypothesis, or merges or
/// unmarks a timeline entry. An empty `value` undoes a role, a merge or a mark.
#[server(prefix = "/rpc", endpoint = "annotate-item")]
pub async fn annotate_item(
    slug: Slug,
    command_id: CommandId,
    item: AnyId,
    attribute: Annotation,
    #[server(default)] value: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, parse_annotation(item, attribute, value)?).await
}

#[cfg(feature = "ssr")]
fn parse_annotation(
    item: AnyId,
    attribute: Annotation,
    value: String,
) -> Result<Command, ApiError> {
    use ledger::model::command::{HypothesisChange, Original, QuestionCommand, TimelineCommand};
    use ledger::model::refusal::Refusal;

    Ok(match (item, attribute) {
        (AnyId::QuestionId(id), Annotation::Dispute) => {
            Command::Question(QuestionCommand::Dispute { question: id, why: value })
        }
        (AnyId::QuestionId(id), Annotation::Withdrawn) => {
            Command::Question(QuestionCommand::Withdraw { question: id, why: value })
        }
        (AnyId::HypothesisId(id), Annotation::Dispute) => Command::Hypothesis(
            HypothesisCommand::Change(id, HypothesisChange::Reopen { why: value }),
        ),
        (AnyId::HypothesisId(id), Annotation::ContributingFactor) => Command::Hypothesis(
            HypothesisCommand::Change(id, HypothesisChange::MarkContributing { how: value }),
        ),
        (AnyId::HypothesisId(id), Annotation::SupersededBy) => {
            Command::Hypothesis(HypothesisCommand::Change(
                id,
                HypothesisChange::Supersede { successor: parse_id(&value)? },
            ))
        }
        (AnyId::HypothesisId(id), Annotation::AbsorbedBy) => Command::Hypothesis(
            HypothesisCommand::Change(id, HypothesisChange::Merge { survivor: parse_id(&value)? }),
        ),
        (AnyId::HypothesisId(id), Annotation::UnlinkedFinding) => {
            let finding =
                parse_id(&value)?.ok_or_else(|| invalid("unlink the finding", "none is chosen"))?;
            Command::Hypothesis(HypothesisCommand::Change(id, HypothesisChange::Unlink(finding)))
        }
        (AnyId::MomentId(moment), Annotation::MergedInto) => {
            let original = match value.trim().parse() {
                Ok(action) => Some(Original::Action(action)),
                Err(_) => parse_id(&value)?.map(Original::Entry),
            };
            Command::Timeline(TimelineCommand::Merge { moment, original })
        }
        (AnyId::MomentId(moment), Annotation::FurtherOnset) => {
            let is_marked = !value.trim().is_empty();
            Command::Timeline(TimelineCommand::MarkFurtherOnset { moment, is_marked })
        }
        _ => return Err(Refusal::misplaced(attribute.label(), item).into()),
    })
}
