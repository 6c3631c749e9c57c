//! The field that names the cause, for the dialog that marks a root cause and the one that resolves.

use crate::ui::cautions::render_retraction_flag;
use crate::ui::field::{Checkbox, with_label};
use crate::ui::list::CollectView;
use crate::ui::raw_text::TextArea;
use crate::ui::status::{Tone, notice};
use ledger::model::state::{Hypothesis, State};
use ledger::rules::drafts::draft_conclusion;
use ledger::rules::{
    HypothesisState, find_dispute, has_tested_rival, passed_tests, root_causes, state_of,
};
use leptos::prelude::*;
use views::finding_uses::{OtherFinding, lacks_support, list_unused_findings};
use views::hypothesis_standing::Standing;
use views::item_title::quote_title;

const QUESTION: &str = "What caused it?";

/// The field's place in its form.
pub(crate) struct CauseField {
    /// The name under which the sentence is sent.
    pub(crate) name: String,
    pub(crate) is_required: Signal<bool>,
}

impl CauseField {
    /// Starts from the sentence of the hypothesis. If nothing supports it yet, the person can choose
    /// findings that do, which are sent as `findings_name`.
    pub(crate) fn render(
        self,
        state: &State,
        hypothesis: &Hypothesis,
        findings_name: &str,
    ) -> AnyView {
        let id = hypothesis.id;
        let is_one_of_several = root_causes(state).len() > 1;
        let label = if is_one_of_several { format!("{QUESTION} ({id})") } else { QUESTION.into() };
        let sentence = self.render_sentence(label, draft_conclusion(state, hypothesis).text);
        let findings = ask_for_support(state, hypothesis, findings_name);
        let doubts = render_doubts(state, hypothesis);
        view! {
            <div class="stack tight">{sentence} {render_retraction_flag(id)} {findings} {doubts}</div>
        }
        .into_any()
    }

    /// For a cause that is no hypothesis.
    pub(crate) fn render_own_words(self, text: String) -> AnyView {
        self.render_sentence(QUESTION.to_owned(), text)
    }

    fn render_sentence(self, label: String, text: String) -> AnyView {
        let Self { name, is_required } = self;
        let control = view! {
            <TextArea
                text={text}
                {..}
                class="input"
                name=name
                rows="3"
                placeholder="What changed, what that broke, and why users noticed"
                required=move || is_required.get()
            />
        };
        let hint = "The report gives these words as the root cause.".to_owned();
        with_label(label, hint, control.into_any())
    }
}

/// The findings may be about another open hypothesis, so they start as chosen only if there is none.
fn ask_for_support(state: &State, hypothesis: &Hypothesis, name: &str) -> Option<AnyView> {
    let findings = list_unused_findings(state);
    if findings.is_empty() || !lacks_support(state, hypothesis) {
        return None;
    }
    let mut others = state.hypotheses.keys().filter(|id| **id != hypothesis.id);
    let checked = others.all(|id| Standing::of(state, *id) == Standing::RuledOut);
    let render = |OtherFinding { id, text, .. }| {
        let (name, label) = (name.to_owned(), format!("{text} ({id})"));
        view! { <Checkbox name label checked value=id.to_string()/> }
    };
    let choices = findings.into_iter().map(render).collect_view();
    let question = view! {
        <fieldset class="field"><legend><b>"Which findings show it?"</b></legend> {choices}</fieldset>
    };
    Some(question.into_any())
}

/// None of these prevents the mark. Once a person has concluded, only an open objection is repeated.
fn render_doubts(state: &State, hypothesis: &Hypothesis) -> Option<AnyView> {
    let id = hypothesis.id;
    let dispute = find_dispute(state, id.into());
    let is_contested =
        dispute.is_some() || state_of(state, hypothesis) == HypothesisState::Contradicted;
    let mut sentences = Vec::new();
    if passed_tests(state, hypothesis) == 0 {
        sentences.push(format!("{id} has not passed a test that could have proved it wrong."));
    }
    if let Some(finding) = dispute.and_then(|open| open.disputed_finding()) {
        let title = quote_title(state, finding);
        sentences.push(format!("{title} ({finding}) is disputed, and the report will say so."));
    }
    if !has_tested_rival(state, id) {
        sentences.push("No other cause was tested, and the report will say so.".to_owned());
    }
    let text = sentences.join(" ");
    if is_contested {
        return Some(notice(Tone::Warning, format!("This cause has an open objection. {text}")));
    }
    let is_news = !text.is_empty() && state.find_conclusion(id).is_none();
    is_news.then(|| view! { <p class="meta">{text}</p> }.into_any())
}
