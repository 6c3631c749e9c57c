//! The fields of every form that records a finding: a sentence, and perhaps a verdict on a hypothesis.
//!
//! The question that it answers is folded away. The style sheet folds it only where scripts run.

use super::test_result::render_test_result;
use super::verdict::VerdictFields;
use crate::ui::field::hidden;
use crate::ui::numbers::number_hints;
use crate::ui::proof_preview::render_finding_proof;
use crate::ui::raw_text::TextArea;
use crate::ui::reactive::{For, effect};
use ledger::id::{HypothesisId, QuestionId};
use ledger::model::state::State;
use ledger::text::one_line;
use leptos::prelude::*;
use views::hypothesis_standing::needs_answer;

/// A list of options is as wide as its longest text.
const MAX_QUESTION_CHARS: usize = 70;

/// A question that a finding may answer.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct OpenQuestion {
    pub(super) id: QuestionId,
    /// Markdown.
    pub(super) text: String,
    /// The hypothesis that it tests.
    pub(super) tested: Option<HypothesisId>,
    pub(super) is_unanswered: bool,
}

pub(super) struct FindingFields {
    /// The field `text`.
    pub(super) sentence: AnyView,
    pub(super) questions: Signal<Vec<OpenQuestion>>,
    /// The question that is answered unless the user chooses another.
    pub(super) suggested: Signal<Option<QuestionId>>,
    /// Further fields to show under **Change**.
    pub(super) extras: Option<AnyView>,
    /// Changes whenever the form is cleared.
    pub(super) clearings: Signal<usize>,
}

/// For a dialog in which a page offers a `draft` of the finding.
pub(crate) fn render_drafted_finding(
    state: &State,
    draft: &str,
    extras: Option<AnyView>,
) -> AnyView {
    let open = state.questions.values().filter(|question| needs_answer(state, question));
    let questions = open.map(|question| OpenQuestion {
        id: question.id,
        text: question.text.clone(),
        tested: question.refutes,
        is_unanswered: true,
    });
    let text = draft.to_owned();
    let sentence = view! {
        <TextArea
            text={text}
            {..}
            class="input sentence"
            name="text"
            rows="4"
            required=true
            aria-label="Finding"
        />
    };
    let fields = FindingFields {
        sentence: sentence.into_any(),
        questions: Signal::stored(questions.collect()),
        suggested: Signal::stored(None),
        extras,
        clearings: Signal::stored(0),
    };
    view! { {fields.render(None)} {render_finding_proof(draft)} }.into_any()
}

impl FindingFields {
    /// `footer` follows the warnings, so that nobody reaches its button without passing them.
    pub(super) fn render(self, footer: Option<AnyView>) -> AnyView {
        let Self { sentence, questions, suggested, extras, clearings } = self;
        let picked = RwSignal::new(None::<String>);
        let answered = Memo::new(move |_| {
            let id = picked.get().map_or_else(|| suggested.get(), |id| id.parse().ok())?;
            questions.get().into_iter().find(|question| question.id == id)
        });
        let test = Memo::new(move |_| answered.get().filter(|question| question.tested.is_some()));
        let verdict = VerdictFields::new();
        let is_unfolded = RwSignal::new(false);
        effect(move |previous: Option<usize>| {
            let count = clearings.get();
            if previous.is_some_and(|previous| previous != count) {
                picked.set(None);
                is_unfolded.set(false);
                verdict.hypothesis.set(None);
            }
            count
        });

        let has_extras = extras.is_some();
        let defaults = Memo::new(move |_| answered.get().as_ref().map(describe_answer));
        let has_options = move || has_extras || !questions.read().is_empty();
        let open_test = Memo::new(move |_| {
            let tested = Some(verdict.hypothesis.get().filter(|_| answered.read().is_none())?);
            questions.get().into_iter().find(|test| test.is_unanswered && test.tested == tested)
        });
        let offer = move || open_test.get().map(|test| render_test_offer(&test, picked));
        let render_test = move |question: OpenQuestion| {
            let condition = one_line(&question.text, usize::MAX);
            question.tested.map(|id| render_test_result("meaning[observed]", id, &condition))
        };
        view! {
            <div class="finding-form meaning" class:is-folded=move || !is_unfolded.get()>
                <div class="cluster">{sentence} {hidden("meaning[optional]", "true")}</div>
                {verdict.render()} {offer}
                <p class="finding-defaults needs-script" hidden=move || !has_options()>
                    <span aria-live="polite">{move || defaults.get()}</span> " "
                    <button
                        type="button"
                        class="link"
                        aria-expanded=move || is_unfolded.get().to_string()
                        on:click=move |_| is_unfolded.update(|is_unfolded| *is_unfolded = !*is_unfolded)
                    >
                        {move || if defaults.read().is_some() { "Change" } else { "More options" }}
                    </button>
                </p>
                <div class="finding-options" data-kept-choices="">
                    // Keyed, so that each finding starts from the suggested question.
                    <For each=move || [clearings.get()] key=|count| *count let(_)>
                        {render_question_list(questions, answered, picked)}
                    </For>
                    {extras}
                </div>
                <div class="finding-test">
                    <For each=move || test.get() key=|question| question.id children=render_test/>
                </div>
                {number_hints()} {footer}
            </div>
        }
        .into_any()
    }
}

fn describe_answer(question: &OpenQuestion) -> String {
    if question.tested.is_some() {
        return "This answers a test.".to_owned();
    }
    let text = shorten_question(question);
    format!("This answers “{text}”{}", if text.ends_with(['.', '?', '!']) { "" } else { "." })
}

fn render_test_offer(test: &OpenQuestion, picked: RwSignal<Option<String>>) -> AnyView {
    let (id, condition) = (test.id, one_line(&test.text, usize::MAX));
    view! {
        <p class="test-offer needs-script">
            {format!("This hypothesis has an open test: “{condition}” ")}
            <button type="button" class="link" on:click=move |_| picked.set(Some(id.to_string()))>
                "Answer the test"
            </button>
        </p>
    }
    .into_any()
}

fn shorten_question(question: &OpenQuestion) -> String {
    one_line(&question.text, MAX_QUESTION_CHARS)
}

/// `picked` is what the user selected, if anything.
fn render_question_list(
    questions: Signal<Vec<OpenQuestion>>,
    answered: Memo<Option<OpenQuestion>>,
    picked: RwSignal<Option<String>>,
) -> AnyView {
    let render_option = move |question: OpenQuestion| {
        let id = question.id;
        let is_selected = move || answered.get().is_some_and(|answered| answered.id == id);
        let kind = if question.tested.is_some() { "Test: " } else { "" };
        let text = format!("{kind}{}", shorten_question(&question));
        view! { <option value=id.to_string() selected=is_selected prop:selected=is_selected>{text}</option> }
    };
    view! {
        <label class="field" hidden=move || questions.read().is_empty()>
            <b>"Question it answers"</b>
            <select
                class="input"
                name="meaning[question]"
                on:change=move |event| picked.set(Some(event_target_value(&event)))
            >
                <option value="">"None"</option>
                <For each=move || questions.get() key=|question| question.id children=render_option/>
            </select>
        </label>
    }
    .into_any()
}
