//! Asks for the result of a question that tests a hypothesis.

use crate::layout::claims::PageClaims;
use crate::ui::list::CollectView;
use ledger::id::HypothesisId;
use leptos::prelude::*;

struct TestOutcome {
    value: &'static str,
    label: &'static str,
    consequence: &'static str,
}

const OUTCOMES: [TestOutcome; 3] = [
    TestOutcome {
        value: "no",
        label: "It agrees with the hypothesis",
        consequence: "Only evidence that is newer than the hypothesis passes the test.",
    },
    TestOutcome {
        value: "yes",
        label: "It rules the hypothesis out",
        consequence: "This result becomes the reason.",
    },
    TestOutcome {
        value: "cant_tell",
        label: "It is inconclusive",
        consequence: "The test is neither passed nor failed.",
    },
];

/// `condition` is the observation that would rule the hypothesis out, as plain text. No result is
/// preselected, whatever else the form says.
pub(crate) fn render_test_result(name: &'static str, id: HypothesisId, condition: &str) -> AnyView {
    let (claims, condition) = (PageClaims::current(), condition.to_owned());
    let rule = move || {
        let title = claims.read(|claims| {
            let choice = claims.hypotheses.iter().find(|choice| choice.id == id)?;
            Some(format!("“{}”", choice.title.trim_end_matches('.')))
        });
        let subject = title.flatten().unwrap_or_else(|| id.to_string());
        format!("{subject} is ruled out if you find: “{condition}”")
    };
    let render_outcome = |TestOutcome { value, label, consequence }| {
        view! {
            <label class="choice">
                <input type="radio" name=name value=value required/>
                <b>{label}</b> " " <span class="meta">{consequence}</span>
            </label>
        }
    };
    view! {
        <fieldset class="field test-outcomes">
            <legend><b>"What is the result of the test?"</b> " " <span>{rule}</span></legend>
            <div>{OUTCOMES.into_iter().map(render_outcome).collect_view()}</div>
        </fieldset>
    }
    .into_any()
}
