//! Reports problems with the live connection.

use crate::live::{Connection, Live};
use crate::ui::status::{Tone, notice};
use evidence::time::Micros;
use leptos::prelude::*;

#[component]
pub fn ConnectionNotice() -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    view! {
        <div class="connection" role="status">
            {move || describe(live.connection.get())}
            {move || live.warning.get().map(|warning| notice(Tone::Danger, warning))}
        </div>
    }
}

fn describe(connection: Connection) -> Option<AnyView> {
    Some(match connection {
        Connection::Server | Connection::Live => return None,
        Connection::Lost { since_us } => {
            let since = Micros(since_us).clock();
            notice(Tone::Warning, format!("The connection was lost at {since} UTC. Reconnecting…"))
        }
        Connection::Back => notice(Tone::Success, "The connection is back."),
        Connection::Reload { why } => {
            let message = view! {
                {format!("Reload this page: {why}. Your draft is kept.")}
                <button class="link" on:click=|_| drop(location().reload())>"Reload"</button>
            };
            notice(Tone::Warning, message)
        }
    })
}
