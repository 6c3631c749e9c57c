//! Adds files, text, links and statements to a stream.

use crate::features::evidence::attachments::{AddEvidence, list_attach_items};
use crate::features::files::drop_zone::{DropArea, accept_files, create_file_chooser};
use crate::features::files::queue::UploadQueue;
use crate::ui::dialog::Dialog;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::button_menu;
use crate::ui::page::PageContext;
use crate::ui::stream_context::StreamContext;
use ledger::id::{QuestionId, StreamKey};
use ledger::model::state::Stream;
use leptos::context::Provider;
use leptos::prelude::*;
use views::chip::Chips;

/// The menu of the stream's page. It also takes the files that are dropped anywhere on the page.
pub(super) fn render_attach_menu(
    stream: StreamKey,
    question: Memo<Option<QuestionId>>,
    queue: UploadQueue,
) -> AnyView {
    let is_dragging = accept_files(queue, DropArea::Page);
    let chooser = create_file_chooser(queue);
    let choose_files = chooser.item;
    let menu = move || {
        let items = [vec![choose_files.clone()], list_attach_items(&stream, question.get())];
        button_menu("Attach", "button", (icon(Icon::Upload), "Attach").into_any(), items.concat())
    };
    view! { <div class="attach" class:dragging=is_dragging>{menu} {chooser.input}</div> }.into_any()
}

/// The same choices for the palette, which can be opened on any page.
pub(super) fn build_dialog(page: PageContext, stream: &Stream) -> Dialog {
    let context = StreamContext::new(page, stream.key.clone(), Signal::stored(Chips::new()));
    let question = Signal::stored(None::<QuestionId>);
    let content = view! {
        <div class="card-body"><Provider value=context><AddEvidence question/></Provider></div>
    };
    Dialog::new(format!("Attach to {}", stream.name), content)
}
