//! The post-mortem page: the preview of the export, and the tools to finish it.

use super::customer::{render_accept_button, render_status_notice};
use super::editor::{
    Aliases, Appendices, Parts, audience_label, audience_name, export_menu, join_names,
};
use super::follow_ups::FollowUps;
use super::open_points::OpenPoints;
use super::preview::PREVIEW_ID;
use super::unfinished::render_missing_decision;
use super::versions::render_versions;
use crate::api::post_mortem::read_preview;
use crate::features::timeline::detected::render_detected_changes;
use crate::layout::frame::{Tab, in_frame};
use crate::live::Live;
use crate::ui::as_of::fetched_time;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{Show, effect, resource};
use crate::ui::reload::reloading;
use crate::ui::status::{Tone, badge, notice};
use ledger::id::{EvidenceId, Slug};
use ledger::model::event::Profile;
use ledger::post_mortem::Appendix;
use ledger::post_mortem::pages::{PostMortemPage, PostMortemPreview};
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

const AUDIENCES: [Profile; 3] = [Profile::Internal, Profile::Management, Profile::Customer];

#[component]
pub fn PostMortemPageView() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let profile = Memo::new(move |_| {
        let name = query.read().get("for").unwrap_or_default();
        AUDIENCES.into_iter().find(|profile| audience_name(*profile) == name).unwrap_or_default()
    });
    let page = resource(
        move || (slug.get(), profile.get()),
        move |(slug, profile)| {
            read_preview(slug, profile, join_names(&Appendix::preselected()), fetched_time(query))
        },
    );
    in_frame(page, || Tab::PostMortem, render)
}

fn render(context: PageContext, initial: PostMortemPreview) -> AnyView {
    let profile = initial.page.profile;
    let selected = RwSignal::new(initial.appendices.clone());
    let preview = follow_preview(context, initial, selected);
    let page = Memo::new(move |_| preview.read().page.clone());
    let numbers = Memo::new(move |_| preview.read().numbers.clone());
    let gaps = Memo::new(move |_| preview.read().gaps.clone());
    let appendices = Memo::new(move |_| selected.get());
    let chips = Signal::from(Memo::new(move |_| page.read().chips.clone()));
    let writes = Memo::new(move |_| context.can_write());
    let draft = Memo::new(move |_| preview.read().customer_draft.clone());
    // Printing or copying would export a draft that nobody has accepted.
    let main_action = move || match draft.get() {
        Some(draft) => writes.get().then(|| render_accept_button(draft)),
        None => Some(export_menu(context, page, appendices)),
    };
    let options = match profile {
        Profile::Internal => view! { <Appendices selected/> }.into_any(),
        Profile::Management | Profile::Customer => view! { <Aliases page/> }.into_any(),
    };
    view! {
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header screen-only">
                <h1>"Post-mortem"</h1>
                {move || page.with(publication_badge)}
                <div class="cluster push">
                    {audience_switch(context, profile)}
                    <Show when=move || writes.get()><Parts page/></Show>
                    {main_action}
                </div>
            </header>
            <div class="with-rail">
                {render_sheet(preview, writes)}
                <div class="stack screen-only">
                    {render_missing_decision(context, gaps)}
                    {render_detected_changes(context)}
                    <OpenPoints context page numbers gaps/>
                    {options}
                    <FollowUps page chips writes/>
                    {render_versions(page, writes, appendices)}
                </div>
            </div>
        </main>
    }
    .into_any()
}

fn render_sheet(preview: Memo<PostMortemPreview>, writes: Memo<bool>) -> AnyView {
    let html = Memo::new(move |_| preview.read().html.clone());
    set_page_style(Memo::new(move |_| preview.read().page_style.clone()));
    let status = Memo::new(move |_| preview.read().customer_status);
    let class = move || {
        if preview.read().customer_draft.is_some() {
            "sheet report screen-only"
        } else {
            "sheet report"
        }
    };
    view! {
        <div class="stack" class:is-editable=move || writes.get()>
            {move || render_status_notice(status.get()?, writes.get())}
            {move || preview.with(render_secret_warning)}
            {move || preview.with(render_rewording_request)}
            {move || preview.read().untitled_chart.filter(|_| writes.get()).map(render_title_request)}
            <article class=class id=PREVIEW_ID inner_html=move || html.get()></article>
        </div>
    }
    .into_any()
}

/// Only the coordinator can redact, so everyone else is told to ask them.
fn render_secret_warning(preview: &PostMortemPreview) -> Option<AnyView> {
    if preview.secrets.is_empty() {
        return None;
    }
    let mut warning = format!("This report may contain {}.", preview.secrets.join("; "));
    let can_redact = preview.page.coordinates;
    if !can_redact {
        warning.push_str(" The coordinator can redact it.");
    }
    let redact = can_redact.then(|| dialog_button("Redact text", "link", "redact", &[]));
    let content = view! { {warning} " " {redact} };
    Some(view! { <div class="screen-only">{notice(Tone::Warning, content)}</div> }.into_any())
}

fn render_rewording_request(preview: &PostMortemPreview) -> Option<AnyView> {
    if preview.texts_to_reword.is_empty() {
        return None;
    }
    let request = format!(
        "Readers of this version cannot look up IDs. Reword these texts, or put each ID in \
         brackets to leave it out: {}",
        preview.texts_to_reword.join("; ")
    );
    Some(view! { <div class="screen-only">{notice(Tone::Warning, request)}</div> }.into_any())
}

fn render_title_request(chart: EvidenceId) -> AnyView {
    let rename =
        dialog_button("Give it a title", "link", "rename", &[("item", &chart.to_string())]);
    let content = view! { "A metric has no title, and this version shows no queries. " {rename} };
    view! { <div class="screen-only">{notice(Tone::Warning, content)}</div> }.into_any()
}

/// The margins of a printed page inherit only from the root element. No other page reads the
/// property, so it may stay after leaving.
fn set_page_style(style: Memo<String>) {
    effect(move |_| {
        if let Some(root) = document().document_element() {
            // This fails only for an invalid attribute name.
            let _ = root.set_attribute("style", &style.read());
        }
    });
}

/// A value that changes whenever the preview may have changed.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Revision {
    seq: u64,
    /// Counted only at an earlier time, where a redaction leaves `seq` as it is.
    redactions: usize,
}

/// Only the server has the evidence, so it renders the preview again after each change. It keeps
/// the proofs and the checked numbers in its caches.
fn follow_preview(
    context: PageContext,
    initial: PostMortemPreview,
    appendices: RwSignal<Vec<Appendix>>,
) -> Memo<PostMortemPreview> {
    let live = use_context::<Live>().unwrap_or_default();
    let profile = initial.page.profile;
    let revision = RwSignal::new(Revision { seq: initial.page.document.seq, redactions: 0 });
    let preview = reloading(initial, move || {
        revision.track();
        let names = join_names(&appendices.read());
        let response = read_preview(context.slug(), profile, names, live.past.at.get_untracked());
        async move { Ok(response.await?.view) }
    });
    // Unlike a memo, this also notices an event that arrived while the page was loading.
    effect(move |_| {
        let shown = find_revision(live, &context.slug());
        if let Some(shown) = shown.filter(|shown| *shown != revision.get_untracked()) {
            revision.set(shown);
        }
    });
    preview
}

/// `None` until the state at the displayed time has loaded.
fn find_revision(live: Live, slug: &Slug) -> Option<Revision> {
    let seq = live.with_displayed(|incident| {
        Some(incident.filter(|incident| incident.slug == *slug)?.state.seq)
    })?;
    let redactions = match live.room.read().as_ref() {
        Some(current) if live.past.is_on() => current.state.redactions.len(),
        _ => 0,
    };
    Some(Revision { seq, redactions })
}

fn publication_badge(page: &PostMortemPage) -> AnyView {
    match page.versions.iter().find(|row| row.profile == page.profile) {
        Some(row) => badge(Tone::Success, Icon::Ok, &format!("Version {} published", row.version)),
        None => badge(Tone::Neutral, Icon::Edit, "Draft"),
    }
}

fn audience_switch(context: PageContext, selected: Profile) -> AnyView {
    let links = AUDIENCES.map(|profile| {
        let href = context.path(&format!("post-mortem?for={}", audience_name(profile)));
        let current = (profile == selected).then_some("true");
        view! { <a href=href aria-current=current>{audience_label(profile)}</a> }
    });
    view! { <div class="segmented" role="group" aria-label="Audience">{links.collect_view()}</div> }
        .into_any()
}
