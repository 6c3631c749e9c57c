//! The editor's cards beside the sheet.

use super::Editor;
use super::presence::render_presence;
use leptos::prelude::*;

pub(crate) fn render_rail(editor: Editor) -> AnyView {
    let add_menu = editor.follow(|screen| &screen.add_menu);
    let outline = editor.follow(|screen| &screen.outline);
    let unused = editor.follow(|screen| &screen.unused);
    view! {
        <section class="card" aria-label="Outline">
            <header class="card-header">
                <h2>"Outline"</h2>
                <details class="menu-anchor push" aria-label="Add section">
                    <summary class="link">"Add section"</summary>
                    <div class="menu" inner_html=add_menu></div>
                </details>
            </header>
            <div class="draft-colleagues" aria-live="polite">{render_presence(editor, None)}</div>
            <ol class="draft-outline" inner_html=outline></ol>
        </section>
        <section class="card draft-unused" aria-label="On record, but not used">
            <header class="card-header"><h2>"On record, but not used"</h2></header>
            <div class="card-body field needs-script">
                <input
                    class="input"
                    type="search"
                    aria-label="Search what is not used"
                    placeholder="Search findings, charts and actions"
                />
            </div>
            <div inner_html=unused></div>
        </section>
    }
    .into_any()
}
