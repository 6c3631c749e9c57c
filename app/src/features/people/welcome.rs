//! The card above the brief that tells a newcomer what to do first.

use crate::api::write::OwnStream;
use crate::layout::inbox::render_message;
use crate::ui::dialog::dialog_button;
use crate::ui::field::options;
use crate::ui::list::CollectView;
use crate::ui::menu::render_command;
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, notice};
use leptos::prelude::*;
use server_fn::ServerFn;
use views::parts::StreamLink;
use views::welcome::Welcome;

pub(crate) fn render_welcome(page: PageContext, welcome: &Welcome) -> AnyView {
    let missed = welcome.missed.iter().map(|text| notice(Tone::Warning, text.clone()));
    view! {
        <section class="card first-task" aria-label="Your first task">
            <header class="card-header"><h2>"Your first task"</h2></header>
            <div class="card-body stack">{render_task(page, welcome)} {missed.collect_view()}</div>
        </section>
    }
    .into_any()
}

/// What was asked of the viewer, or else their streams, or else the free ones.
fn render_task(page: PageContext, welcome: &Welcome) -> AnyView {
    let overview = || render_link(page.path(""), "Open the overview".to_owned());
    let open = |stream: &StreamLink| {
        render_link(page.path(&format!("s/{}", stream.key)), format!("Open {}", stream.name))
    };
    let take = |stream: &StreamLink| {
        let fields = options(&[("stream", &stream.key.0), ("owner", &page.me().0)]);
        render_command(format!("Take {}", stream.name), "button", OwnStream::url(), &fields)
    };
    let (text, controls) = if !page.can_write() {
        ("Follow the investigation.", vec![overview()])
    } else if let Some(task) = &welcome.task {
        return render_message(page, task);
    } else if !welcome.owned.is_empty() {
        let links = welcome.owned.iter().map(open).collect();
        ("Look for what changed, and record what you find.", links)
    } else if !welcome.free.is_empty() {
        ("Take a stream, and run its queries.", welcome.free.iter().map(take).collect())
    } else {
        let ask = dialog_button("Ask a question", "button", "ask", &[]);
        ("Nothing is assigned to you yet.", vec![overview(), ask])
    };
    view! { <p>{text}</p> <div class="cluster">{controls}</div> }.into_any()
}

fn render_link(url: String, label: String) -> AnyView {
    view! { <a class="button primary" href=url>{label}</a> }.into_any()
}
