//! Downloads, prints and copies the post-mortem.

use crate::glue;
use crate::live::Live;
use crate::markup::report_screen::audience_name;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, button_menu};
use crate::ui::page::PageContext;
use crate::ui::toast::Toasts;
use ledger::model::event::Profile;
use ledger::model::publication::Appendix;
use leptos::prelude::*;
use report::pages::PostMortemPage;

/// The element whose content **Copy** takes.
pub(super) const PREVIEW_ID: &str = "post-mortem-text";

pub(super) fn audience_label(profile: Profile) -> String {
    crate::format::capitalize(audience_name(profile))
}

/// The appendices as URLs and forms name them.
pub(crate) fn join_names(appendices: &[Appendix]) -> String {
    appendices.iter().map(|appendix| appendix.as_str()).collect::<Vec<_>>().join(",")
}

pub(super) fn export_menu(
    context: PageContext,
    page: Memo<PostMortemPage>,
    appendices: Memo<Vec<Appendix>>,
    writes: Memo<bool>,
) -> AnyView {
    let (past, toasts) = (use_context::<Live>().unwrap_or_default().past, Toasts::current());
    let query = Memo::new(move |_| export_query(&page.read(), &appendices.read(), past.is_on()));
    let is_internal = page.read_untracked().profile == Profile::Internal;
    let render = move || {
        let download = |text: &str, extension: &str| {
            MenuItem::external(
                text,
                context.path(&format!("post-mortem.{extension}?{}", query.get())),
            )
        };
        let mut items = vec![
            MenuItem::action("Print or save as PDF", || drop(window().print())),
            download("HTML", "html"),
            download("Markdown", "md"),
            download("Markdown with images", "tar"),
            MenuItem::action("Copy as rich text", move || copy_document(toasts)),
        ];
        // The server refuses the bundle for any other audience.
        items.extend(
            is_internal.then(|| download("Whole incident, without account names (JSON)", "json")),
        );
        let class = if writes.get() { "button" } else { "button primary" };
        let face = view! { {icon(Icon::Download)} "Export" {icon(Icon::Down)} };
        button_menu("Export", class, face.into_any(), items)
    };
    render.into_any()
}

/// The parameters that make a download match the preview.
fn export_query(page: &PostMortemPage, appendices: &[Appendix], is_past: bool) -> String {
    let mut query = format!("profile={}", audience_name(page.profile));
    if page.profile == Profile::Internal {
        query.push_str(&format!("&appendices={}", join_names(appendices)));
    }
    if is_past {
        query.push_str(&format!("&upto={}", page.document.seq));
    }
    query
}

pub(super) fn copy_document(toasts: Toasts) {
    if !window().is_secure_context() {
        let why = "Browsers copy rich text only over HTTPS, and this page uses plain HTTP.";
        return toasts.warn(format!("{why} Download the document instead."));
    }
    glue::copy_rich(PREVIEW_ID, move |succeeded| {
        if succeeded {
            toasts.show("Copied");
        } else {
            toasts.warn("The browser could not copy the document. Download it instead.".to_owned());
        }
    });
}
