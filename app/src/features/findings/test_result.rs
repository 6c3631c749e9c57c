//! Asks for the result of a question that tests a hypothesis.

use crate::layout::claims::PageClaims;
use crate::ui::list::CollectView;
use ledger::id::HypothesisId;
use leptos::prelude::*;

struct TestOutcome {
    value: &'static str,
    label: &'static str,
    meaning: String,
}

/// Only the outcome that rules the hypothesis out repeats the condition, so none has to negate it.
fn list_outcomes(condition: &str) -> [TestOutcome; 3] {
    let refutation = if condition.ends_with('?') {
        format!("“{condition}” Yes.")
    } else {
        format!("You found: “{condition}”")
    };
    [
        TestOutcome {
            value: "no",
            label: "It agrees with the hypothesis",
            meaning: "Only evidence that is newer than the hypothesis passes the test.".to_owned(),
        },
        TestOutcome { value: "yes", label: "It rules the hypothesis out", meaning: refutation },
        TestOutcome {
            value: "cant_tell",
            label: "It is inconclusive",
            meaning: "The test is neither passed nor failed.".to_owned(),
        },
    ]
}

/// `condition` is the observation that would rule the hypothesis out, as plain text. No result is
/// preselected, whatever else the form says.
pub(crate) fn render_test_result(name: &'static str, id: HypothesisId, condition: &str) -> AnyView {
    let claims = PageClaims::current();
    let subject = move || {
        let title = claims.read(|claims| {
            let choice = claims.hypotheses.iter().find(|choice| choice.id == id)?;
            Some(format!("“{}”", choice.title.trim_end_matches('.')))
        });
        format!("Hypothesis: {}", title.flatten().unwrap_or_else(|| id.to_string()))
    };
    let render_outcome = |TestOutcome { value, label, meaning }| {
        view! {
            <label class="choice">
                <input type="radio" name=name value=value required/>
                <b>{label}</b> " " <span class="meta">{meaning}</span>
            </label>
        }
    };
    view! {
        <fieldset class="field test-outcomes">
            <legend><b>"What is the result of the test?"</b> " " <span>{subject}</span></legend>
            <div>{list_outcomes(condition).into_iter().map(render_outcome).collect_view()}</div>
        </fieldset>
    }
    .into_any()
}
