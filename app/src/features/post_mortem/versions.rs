//! Published versions of the post-mortem.

use super::export::audience_label;
use crate::api::document::Sign;
use crate::ui::chip::id_chip;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::status::{Tone, badge, notice, status};
use ledger::id::{AnyId, Slug};
use leptos::prelude::*;
use report::pages::{PostMortemPage, PostMortemPreview, VersionRow};
use report::published::LaterRetractions;
use server_fn::ServerFn;

/// Names the newest version for the page's audience.
pub(super) fn render_badge(page: &PostMortemPage, retractions: &[LaterRetractions]) -> AnyView {
    let newest = page.versions.iter().find(|row| row.profile == page.profile);
    match newest.map(|row| row.version) {
        None => badge(Tone::Warning, Icon::Edit, "Draft"),
        Some(version) if list_retracted(retractions, version).is_empty() => {
            badge(Tone::Success, Icon::Ok, &format!("Version {version} published"))
        }
        Some(version) => badge(
            Tone::Warning,
            Icon::Warn,
            &format!("Version {version} rests on a retracted claim"),
        ),
    }
}

/// A version never changes, so its readers learn of a withdrawn root cause only from a new one.
pub(super) fn render_version_warning(preview: &PostMortemPreview) -> Option<AnyView> {
    if preview.version_warnings.is_empty() {
        return None;
    }
    let warning = preview.version_warnings.join(" ");
    Some(view! { <div class="screen-only">{notice(Tone::Warning, warning)}</div> }.into_any())
}

fn list_retracted(retractions: &[LaterRetractions], version: u32) -> &[AnyId] {
    let later = retractions.iter().find(|later| later.version == version);
    later.map(|later| later.claims.as_slice()).unwrap_or_default()
}

pub(crate) fn render_versions(
    page: Memo<PostMortemPage>,
    writes: Memo<bool>,
    retractions: Memo<Vec<LaterRetractions>>,
) -> AnyView {
    let url =
        use_context::<Slug>().map(|slug| format!("/i/{slug}/post-mortem")).unwrap_or_default();
    let versions = Memo::new(move |_| page.read().versions.clone());
    let rows = move || {
        let render = |row| render_row(row, &retractions.read(), &url, writes.get());
        versions.get().into_iter().map(render).collect_view()
    };
    view! {
        <section class="card" aria-label="Versions" hidden=move || versions.read().is_empty()>
            <header class="card-header"><h2>"Versions"</h2></header>
            <ul>{rows}</ul>
        </section>
    }
    .into_any()
}

fn render_row(
    row: VersionRow,
    retractions: &[LaterRetractions],
    url: &str,
    can_write: bool,
) -> AnyView {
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
    let retracted = list_retracted(retractions, row.version);
    let warning = (!retracted.is_empty()).then(|| {
        let claims = retracted.iter().copied().map(id_chip).collect_view();
        view! { <p class="cluster">{status(Tone::Warning, Icon::Warn, "Retracted since:")} {claims}</p> }
    });
    view! {
        <li class="row multiline">
            <div class="grow">
                <b>{format!("Version {version} · {}", audience_label(row.profile))}</b>
                <p>{row.why}</p>
                <p class="meta">{format!("{} UTC · {signed}", row.published.at.short())}</p>
                {warning}
            </div>
            {menu(&format!("Actions for version {version}"), items)}
        </li>
    }
    .into_any()
}
