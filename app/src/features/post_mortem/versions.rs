//! Published versions of the post-mortem.

use super::editor::{audience_label, audience_name, join_names};
use crate::api::document::Sign;
use crate::ui::dialog::dialog_button;
use crate::ui::menu::{MenuItem, menu};
use ledger::id::Slug;
use ledger::post_mortem::Appendix;
use ledger::post_mortem::pages::{PostMortemPage, VersionRow};
use leptos::prelude::*;
use server_fn::ServerFn;

/// A new version gets the `appendices`.
pub(crate) fn render_versions(
    page: Memo<PostMortemPage>,
    writes: Memo<bool>,
    appendices: Memo<Vec<Appendix>>,
) -> AnyView {
    let url =
        use_context::<Slug>().map(|slug| format!("/i/{slug}/post-mortem")).unwrap_or_default();
    let audience = audience_name(page.read_untracked().profile);
    let versions = Memo::new(move |_| page.read().versions.clone());
    let rows = move || {
        versions.get().into_iter().map(|row| render_row(row, &url, writes.get())).collect_view()
    };
    let publish = move || {
        let names = join_names(&appendices.read());
        let params = [("for", audience), ("appendices", names.as_str())];
        writes.get().then(|| dialog_button("Publish", "link push", "publish", &params))
    };
    view! {
        <section class="card" aria-label="Versions">
            <header class="card-header"><h2>"Versions"</h2> {publish}</header>
            <ul>{rows}</ul>
        </section>
    }
    .into_any()
}

fn render_row(row: VersionRow, url: &str, can_write: bool) -> AnyView {
    let version = row.version.to_string();
    let mut items = vec![
        MenuItem::external("Download HTML", format!("{url}.html?version={version}")),
        MenuItem::external("Download Markdown", format!("{url}.md?version={version}")),
        MenuItem::dialog("Compare with the draft", "compare-version", &[("version", &version)]),
    ];
    if can_write && !row.signed_by_me {
        items.push(MenuItem::command("Sign off", Sign::url(), &[("version", &version)]));
    }
    let signers: Vec<&str> =
        row.signed.iter().map(|signature| signature.by.name.as_str()).collect();
    let signed = if signers.is_empty() {
        "Not signed".to_owned()
    } else {
        format!("Signed by {}", signers.join(", "))
    };
    view! {
        <li class="row multiline">
            <div class="grow">
                <b>{format!("Version {version} · {}", audience_label(row.profile))}</b>
                <p>{row.why}</p>
                <p class="meta">{format!("{} UTC · {signed}", row.published.at.short())}</p>
            </div>
            {menu(&format!("Actions for version {version}"), items)}
        </li>
    }
    .into_any()
}
