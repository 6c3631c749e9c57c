//! What can be done about a question: take it, be done with it, send it on.

use crate::api::write::{CloseQuestion, ReassignQuestion, TakeQuestion};
use crate::ui::field::stream_options_with;
use crate::ui::form::CommandForm;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use ledger::id::{QuestionId, StreamKey};
use ledger::view::question::{QuestionRow, QuestionState};
use leptos::prelude::*;

/// What the reader may do about a question, until it is closed.
#[component]
pub fn QuestionForms(
    /// Which.
    id: QuestionId,
    /// How it stands.
    #[prop(into)]
    row: Signal<Option<QuestionRow>>,
) -> impl IntoView {
    let desk = expect_context::<Desk>();
    let open = Memo::new(move |_| row.with(|row| row.as_ref().is_some_and(|row| !row.is_closed())));
    // Its own page stays when it is sent on.
    let stream = Memo::new(move |_| row.with(|row| row.as_ref().map(|row| row.stream.key.clone())));
    let owns = move || {
        stream.with(|stream| {
            stream.as_ref().is_some_and(|stream| desk.me.with(|me| me.owns.contains(stream)))
        })
    };
    let takes = Memo::new(move |_| {
        let waits = row.with(|row| {
            row.as_ref()
                .is_some_and(|row| matches!(row.state, QuestionState::Unseen | QuestionState::Seen))
        });
        waits && owns()
    });
    let coordinates = move || desk.me.with(|me| me.coordinates);
    let closes = Memo::new(move |_| {
        let asked_it = || row.with(|row| row.as_ref().is_some_and(|row| row.asked.by.is_me));
        !desk.reads_only.get() && (owns() || coordinates() || asked_it())
    });
    let sends_on =
        Memo::new(move |_| coordinates() && desk.streams.with(|streams| streams.len() > 1));
    view! {
        <Show when=move || open.get()>
            <div class="folds">
                <Show when=move || takes.get()>
                    <TakeForm id/>
                </Show>
                <Show when=move || closes.get()>
                    <CloseForm id/>
                </Show>
                <Show when=move || sends_on.get()>
                    <ReassignForm id desk stream/>
                </Show>
            </div>
        </Show>
    }
}

/// Says that the reader works on it.
#[component]
fn TakeForm(id: QuestionId) -> impl IntoView {
    let take = Sending::to::<TakeQuestion>();
    view! {
        <CommandForm action=take name=format!("take-{id}")>
            <input type="hidden" name="question" value=id.to_string()/>
            <button type="submit" class="bare">{format!("Take {id}")}</button>
        </CommandForm>
    }
}

/// Is done with it: how, and why.
#[component]
fn CloseForm(id: QuestionId) -> impl IntoView {
    let close = Sending::to::<CloseQuestion>();
    view! {
        <details>
            <summary>{format!("Close {id}")}</summary>
            <CommandForm action=close name=format!("close-{id}")>
                <input type="hidden" name="question" value=id.to_string()/>
                <label>
                    "How it ended "
                    <select name="how">
                        <option value="answered">"answered"</option>
                        <option value="unproven">"looked, nothing proven"</option>
                        <option value="could_not_look">"could not look"</option>
                    </select>
                </label>
                <label>
                    "Why, unless answered "
                    <input type="text" name="why" autocomplete="off"/>
                </label>
                <button type="submit">{format!("Close {id}")}</button>
            </CommandForm>
        </details>
    }
}

/// Sends it to another stream.
#[component]
fn ReassignForm(id: QuestionId, desk: Desk, stream: Memo<Option<StreamKey>>) -> impl IntoView {
    let reassign = Sending::to::<ReassignQuestion>();
    let options = move || {
        let mut others = desk.streams.get();
        stream.with(|here| others.retain(|(key, _)| Some(key) != here.as_ref()));
        stream_options_with(&others, None)
    };
    view! {
        <details>
            <summary>{"Send it on"}</summary>
            <CommandForm action=reassign name=format!("reassign-{id}")>
                <input type="hidden" name="question" value=id.to_string()/>
                <select name="stream" aria-label="Stream">{options}</select>
                <button type="submit">"Send it"</button>
            </CommandForm>
        </details>
    }
}
