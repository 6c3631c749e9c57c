//! Every dialog of an incident, and the item drawer. The browser loads their code on first use.

use crate::features::items::drawer::ItemDetails;
use crate::ui::dialog::{Dialog, DialogRequest};
use crate::ui::icon::{Icon, icon};
use crate::ui::item::context::parse_cited_lines;
use crate::ui::toast::render_toasts;
use ledger::id::AnyId;
use leptos::prelude::*;
use views::item_title::item_title;
use wasm_split_helpers::{SplitLoaderError, wasm_split};

/// The dialogs whose title names an item by its ID or kind, and whose form does not quote that item.
const NEED_SUBJECT: [&str; 17] = [
    "action-time",
    "action-outcome",
    "choose-metric",
    "measure-action",
    "add-test",
    "contributing-factor",
    "supersede",
    "demote",
    "relate",
    "expect-answer",
    "steps",
    "add-reasoning",
    "milestone",
    "merge-entry",
    "close-follow-up",
    "control",
    "waive-control",
];

/// Returns `None` for an unknown dialog or a missing item.
pub(crate) type Builder = fn(&DialogRequest<'_>) -> Option<Dialog>;

#[derive(Clone, Copy)]
pub(crate) enum Kind {
    Dialog,
    Drawer,
}

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let builders: &[Builder] = &[
        // One per feature.
        crate::features::evidence::dialogs::build,
        crate::features::findings::dialogs::build,
        crate::features::traps::dialogs::build,
        crate::features::streams::dialogs::build,
        crate::features::charts::dialogs::build,
        crate::features::analyses::dialogs::build,
        crate::layout::dialogs::build,
        crate::features::actions::dialogs::build,
        crate::features::hypotheses::dialogs::build,
        crate::features::hypotheses::merging::build,
        crate::features::timeline::dialogs::build,
        crate::features::post_mortem::dialogs::build,
        crate::features::people::dialogs::build,
        crate::features::thread_dumps::dialogs::build,
        crate::features::note::dialogs::build,
        crate::features::overview::dialogs::build,
        crate::features::questions::dialogs::build,
        crate::features::scope::dialog::build,
        crate::features::steps::dialogs::build,
        crate::features::changes::review::build_dialog,
    ];
    let dialog = builders.iter().find_map(|build| build(request))?;
    let item = request.parse::<AnyId>("item").filter(|_| NEED_SUBJECT.contains(&request.name));
    let Some(subject) = item.and_then(|id| item_title(request.state, id)) else {
        return Some(dialog);
    };
    let content = view! { <p class="dialog-subject">{subject}</p> {dialog.content} }.into_any();
    Some(Dialog { content, ..dialog })
}

fn build_drawer(request: &DialogRequest<'_>) -> Option<Dialog> {
    let id: AnyId = request.parse("item")?;
    let (page, line) = (request.page, request.param("line").unwrap_or_default());
    let lines = parse_cited_lines(line);
    let fragment = lines.map(|_| format!("#line-{line}")).unwrap_or_default();
    let content = view! {
        <div class="card-body stack"><ItemDetails page id lines/></div>
        <div class="card-footer">
            <a class="button" href=page.path(&format!("{id}{fragment}"))>
                {icon(Icon::Expand)} "Open full page"
            </a>
        </div>
        {render_toasts(true)}
    };
    let kind = id.name_kind();
    let title = if id.is_shown() { format!("{kind} {id}") } else { kind.to_owned() };
    Some(Dialog { class: "drawer", ..Dialog::new(title, content) })
}

pub(crate) async fn load(kind: Kind) -> Option<Builder> {
    match kind {
        Kind::Dialog => load_dialogs().await.ok(),
        Kind::Drawer => load_drawer().await.ok(),
    }
}

#[wasm_split(dialogs, fallible)]
fn load_dialogs() -> Result<Builder, SplitLoaderError> {
    Ok(build)
}

#[wasm_split(investigation, fallible)]
fn load_drawer() -> Result<Builder, SplitLoaderError> {
    Ok(build_drawer)
}
