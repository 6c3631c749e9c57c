//! Shows the lines about the scope that the server has drawn.

use crate::api::scope::ChangeScope;
use crate::ui::submission::submit_with_toast;
use crate::ui::toast::Toasts;
use leptos::prelude::*;
use server_fn::ServerFn;

/// Each part is drawn again only if it has changed, so that a reload leaves the focus where it is.
pub(crate) fn render_scope_lines(
    sentence: Memo<String>,
    controls: Memo<String>,
    elsewhere: Memo<String>,
) -> AnyView {
    let toasts = Toasts::current();
    let submit = move |event| submit_with_toast(ChangeScope::url(), &event, toasts);
    view! {
        <section class="scope-lines" aria-label="Scope" on:submit=submit>
            <div class="scope-here">
                <div class="scope-sentence" aria-live="polite" inner_html=sentence></div>
                <div class="scope-controls" inner_html=controls></div>
            </div>
            <div class="scope-elsewhere" inner_html=elsewhere></div>
        </section>
    }
    .into_any()
}
