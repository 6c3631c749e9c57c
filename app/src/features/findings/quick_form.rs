//! Turns a result into a finding with one line of text.

use super::meaning::render_fields;
use crate::api::write::SaveFinding;
use crate::features::questions::dialogs::render_verdict;
use crate::ui::field::hidden;
use crate::ui::form::{CommandForm, count_successes};
use crate::ui::item::context::{ShownResult, parse_cited_lines, scope_form_name};
use crate::ui::numbers::number_hints;
use crate::ui::proof_preview::render_finding_proof;
use crate::ui::reactive::{For, effect};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use ledger::id::{EvidenceId, HypothesisId, QuestionId};
use ledger::text::one_line;
use ledger::view::evidence::EvidencePage;
use ledger::view::question::{QuestionRow, QuestionState};
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{Event, HtmlElement};

const MAX_OPTION_CHARS: usize = 70;

/// A prefilled citation would satisfy `required`.
const MORE_THAN_A_CITATION: &str = r"(?!\s*E-\d+:\d+\s*$).*";

/// The question being worked on. Provided as context by the stream page.
#[derive(Clone, Copy)]
pub(crate) struct CurrentQuestion(pub(crate) Memo<Option<QuestionId>>);

/// The line that a result was opened at. A finding's text starts with its citation. Provided as
/// context by the result's card.
#[derive(Clone, Copy)]
pub(crate) struct OpenedLine {
    pub(crate) evidence: EvidenceId,
    pub(crate) line: Option<u32>,
}

/// The unanswered question that the evidence was collected for. No other question is preselected,
/// because an unrelated finding would answer it by accident.
pub(crate) fn suggest_question(record: &EvidencePage) -> Option<QuestionId> {
    let (id, _) = record.question.as_ref()?;
    record.open.iter().find(|row| row.id == *id && is_unanswered(row)).map(|row| row.id)
}

pub(crate) fn is_unanswered(row: &QuestionRow) -> bool {
    !matches!(row.state, QuestionState::Answered { .. })
}

#[component]
pub fn FindingForm(
    evidence: EvidenceId,
    /// Preselected while it is unanswered.
    #[prop(into)]
    question: Signal<Option<QuestionId>>,
    /// The questions that the finding may answer.
    #[prop(into)]
    open: Signal<Vec<QuestionRow>>,
    /// Each new value, such as `E-28:4`, is appended to the text.
    #[prop(into)]
    cited: Signal<Option<String>>,
    /// Offers a severity, as for code review findings.
    #[prop(optional)]
    ranks: bool,
) -> impl IntoView {
    let stream = expect_context::<StreamContext>().stream.get_value();
    let record = Submission::to::<SaveFinding>();
    let input = NodeRef::<html::Input>::new();
    effect(move |_| {
        if let (Some(citation), Some(input)) = (cited.get(), input.get_untracked()) {
            input.set_value(&append_citation(&input.value(), &citation));
            let _ = input.focus();
        }
    });
    let shown = use_context::<ShownResult>();
    let source = move || {
        let shown = shown.and_then(|shown| shown.0.get()).filter(|(of, _)| *of == evidence);
        hidden("evidence", shown.map_or(evidence, |(_, id)| id))
    };
    let opened = use_context::<OpenedLine>().filter(|opened| opened.evidence == evidence);
    let line = opened.and_then(|opened| opened.line);
    let successes = count_successes(record);
    let name = scope_form_name("finding", evidence.into());
    let picked = RwSignal::new(None::<String>);
    let chosen = Memo::new(move |_| {
        let is_chosen = |row: &&QuestionRow| match picked.get() {
            Some(id) => id == row.id.to_string(),
            None => question.get() == Some(row.id) && is_unanswered(row),
        };
        open.read().iter().find(is_chosen).map(|row| (row.id, row.refutes))
    });
    let rules_out = RwSignal::new(false);
    effect(move |_| {
        successes.track();
        picked.set(None);
        rules_out.set(false);
    });
    // Reset the verdict when another question is chosen.
    effect(move |_| {
        chosen.track();
        rules_out.set(false);
    });
    let note_verdict = move |event: Event| {
        let name = event_target::<HtmlElement>(&event).get_attribute("name");
        if name.as_deref() == Some("observed") {
            rules_out.set(event_target_value(&event) == "yes");
        }
    };
    let tested = Signal::derive(move || if rules_out.get() { None } else { chosen.get()?.1 });
    let meaning = render_fields(false, tested);
    view! {
        <CommandForm action=record name>
            {hidden("stream", stream)}
            {source}
            <div class="cluster finding-form meaning" on:change=note_verdict>
                <input
                    class="input grow"
                    name="text"
                    value=line.map(|line| format!("{evidence}:{line} "))
                    required
                    pattern=MORE_THAN_A_CITATION
                    autocomplete="off"
                    data-key="f"
                    aria-label="Finding"
                    placeholder="What does this result show?"
                    node_ref=input
                />
                {meaning}
                {ranks.then(render_severity)}
                // Keyed, so that each finding starts from the default question.
                <For each=move || [successes.get()] key=|count| *count let(_)>
                    <QuestionChoice open picked chosen/>
                </For>
                <button class="button">"Record finding"</button>
            </div>
            {number_hints()}
            {render_finding_proof("")}
        </CommandForm>
    }
}

/// A range replaces the citation that it extends.
fn append_citation(text: &str, citation: &str) -> String {
    let split = |word: &str| {
        let (id, lines) = word.split_once(':')?;
        Some((id.to_owned(), parse_cited_lines(lines)?))
    };
    let text = text.trim_end();
    let (before, last_word) = text.rsplit_once(' ').unwrap_or(("", text));
    let is_extended = split(last_word)
        .zip(split(citation))
        .is_some_and(|((old_id, old), (id, new))| old_id == id && new.0 <= old.0 && old.1 <= new.1);
    format!("{} {citation} ", if is_extended { before } else { text }).trim_start().to_owned()
}

/// Requires a verdict if the chosen question tests a hypothesis.
#[component]
fn QuestionChoice(
    open: Signal<Vec<QuestionRow>>,
    /// What the user selected, if anything.
    picked: RwSignal<Option<String>>,
    /// The question that the finding answers, and the hypothesis that it tests.
    chosen: Memo<Option<(QuestionId, Option<HypothesisId>)>>,
) -> impl IntoView {
    let render_option = move |row: QuestionRow| {
        let is_selected = move || chosen.get().is_some_and(|(id, _)| id == row.id);
        let text = format!("Answers {}: {}", row.id, one_line(&row.text.0, MAX_OPTION_CHARS));
        view! { <option value=row.id.to_string() selected=is_selected>{text}</option> }
    };
    let sorted = move || {
        let mut rows = open.get();
        rows.sort_by_key(|row| !is_unanswered(row));
        rows
    };
    view! {
        <select
            class="input"
            name="question"
            aria-label="Question it answers"
            hidden=move || open.read().is_empty()
            on:change=move |event| picked.set(Some(event_target_value(&event)))
        >
            <option value="">"Answers no question"</option>
            <For each=sorted key=|row| row.id children=render_option/>
        </select>
        <For each=move || chosen.get() key=|(id, _)| *id let((_, tested))>
            {tested.map(|id| render_verdict("observed", id))}
        </For>
    }
}

fn render_severity() -> AnyView {
    view! {
        <select class="input" name="severity" aria-label="Finding severity">
            <option value="">"No severity"</option>
            <option value="1">"1 (highest)"</option>
            <option value="2">"2"</option>
            <option value="3">"3"</option>
            <option value="4">"4"</option>
            <option value="5">"5 (lowest)"</option>
        </select>
    }
    .into_any()
}
