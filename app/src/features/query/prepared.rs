//! A query that is ready to run: a recorded one, or one that was offered.

use crate::api::write::RunQuery;
use crate::features::query::fields::Fields;
use crate::ui::form::CommandForm;
use crate::ui::submission::Sending;
use api::records::RunStarted;
use ledger::id::{QuestionId, StreamKey};
use leptos::prelude::*;

/// The form that runs it, and says what came of that.
#[component]
pub fn PreparedQuery(
    /// Tells the form apart from the page's others.
    #[prop(into)]
    name: String,
    /// The stream whose source is asked.
    stream: StreamKey,
    /// The query. What is empty here is left to the source, or to a field among the children.
    query: Fields,
    /// The question it is run for.
    question: Option<QuestionId>,
    /// The button, and whatever else is sent along.
    children: Children,
) -> impl IntoView {
    let run = Sending::to::<RunQuery>();
    let filled = query.named().into_iter().filter(|(_, value)| !value.is_empty());
    let hidden = filled
        .map(|(name, value)| view! { <input type="hidden" name=name value=value.to_owned()/> })
        .collect_view();
    let said = move || {
        run.value.with(|value| {
            value.as_ref().and_then(|value| value.as_ref().ok()).map(RunStarted::message)
        })
    };
    view! {
        <CommandForm action=run name>
            <input type="hidden" name="stream" value=stream.0/>
            {question.map(|id| view! { <input type="hidden" name="question" value=id.to_string()/> })}
            {hidden}
            {children()}
            <span class="meta" role="status">{said}</span>
        </CommandForm>
    }
}
