//! Lets a finding that is recorded in a dialog answer an open question.

use super::meaning::render_fields;
use crate::features::questions::dialogs::render_verdict;
use crate::ui::field::{SelectField, options};
use ledger::model::state::State;
use ledger::text::one_line;
use leptos::prelude::*;
use std::collections::BTreeMap;

/// A list of options is as wide as its longest text.
const MAX_OPTION_CHARS: usize = 70;

/// The question, the result if that question is a test, and the finding's meaning.
pub(crate) fn render_answer_and_meaning(state: &State) -> AnyView {
    let mut options = options(&[("", "Answers no question")]);
    let mut tests = BTreeMap::new();
    for question in state.questions.values().filter(|question| state.is_open(question)) {
        let id = question.id.to_string();
        let text = format!("Answers {id}: {}", one_line(&question.text, MAX_OPTION_CHARS));
        tests.extend(question.refutes.map(|hypothesis| (id.clone(), hypothesis)));
        options.push((id, text));
    }
    let (tested, rules_out) = (RwSignal::new(None), RwSignal::new(false));
    let choose = move |event| {
        tested.set(tests.get(&event_target_value(&event)).copied());
        rules_out.set(false);
    };
    let question = (options.len() > 1).then(|| {
        view! {
            <div on:change=choose>
                <SelectField name="meaning[question]" label="Question it answers" options/>
            </div>
            <div on:change=move |event| rules_out.set(event_target_value(&event) == "yes")>
                {move || tested.get().map(|id| render_verdict("meaning[observed]", id))}
            </div>
        }
    });
    let supported = Signal::derive(move || tested.get().filter(|_| !rules_out.get()));
    view! { {question} <div class="stack meaning">{render_fields(false, supported)}</div> }
        .into_any()
}
