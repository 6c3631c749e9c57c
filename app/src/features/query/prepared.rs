//! A form that runs a fixed query.

use crate::api::write::RunQuery;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::query_fields::Fields;
use crate::ui::submission::Submission;
use ledger::id::{QuestionId, StreamKey};
use leptos::prelude::*;

#[component]
pub fn PreparedQuery(
    /// Unique among the page's forms.
    #[prop(into)]
    name: String,
    stream: StreamKey,
    /// Empty fields are not sent, so `children` can supply them.
    query: Fields,
    question: Option<QuestionId>,
    /// The submit button and any further fields.
    children: Children,
) -> impl IntoView {
    let run = Submission::to::<RunQuery>();
    let message = move || Some(run.value.get()?.ok()?.message());
    view! {
        <CommandForm action=run name>
            {render_hidden_fields(&stream, &query, question)}
            {children()} " " <span class="meta" role="status">{message}</span>
        </CommandForm>
    }
}

pub(crate) fn render_hidden_fields(
    stream: &StreamKey,
    query: &Fields,
    question: Option<QuestionId>,
) -> Vec<AnyView> {
    (query.named().into_iter())
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| hidden(name, value))
        .chain([hidden("stream", stream)])
        .chain(question.map(|id| hidden("question", id)))
        .collect()
}
