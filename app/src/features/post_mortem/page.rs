//! The post-mortem page: its editor or the preview of its export, and the tools around them.

use super::aliases::Aliases;
use super::customer::{render_accept_button, render_status_notice};
use super::editor::Editor;
use super::editor::rail::render_rail;
use super::editor::sheet::render_draft;
use super::export::{PREVIEW_ID, audience_label, export_menu};
use super::follow_ups::FollowUps;
use super::open_points::OpenPoints;
use super::revision::{Revision, follow_revision};
use super::unfinished::offer_status_change;
use super::versions::{render_badge, render_version_warning, render_versions};
use crate::api::report_editor::read_report_screen;
use crate::features::timeline::detected::render_detected_changes;
use crate::layout::frame::{Tab, in_frame};
use crate::live::Live;
use crate::markup::report_screen::{ReportScreen, audience_name};
use crate::ui::as_of::fetched_time;
use crate::ui::dialog::dialog_button;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{effect, resource};
use crate::ui::reload::reloading;
use crate::ui::status::{Tone, notice};
use ledger::id::EvidenceId;
use ledger::model::event::Profile;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use report::pages::{PostMortemPage, PostMortemPreview};

const AUDIENCES: [Profile; 3] = [Profile::Internal, Profile::Management, Profile::Customer];

/// What the URL asks for.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Mode {
    profile: Profile,
    is_preview: bool,
}

impl Mode {
    fn to_url(self, context: PageContext) -> String {
        let view = if self.is_preview { "&view=preview" } else { "" };
        context.path(&format!("post-mortem?for={}{view}", audience_name(self.profile)))
    }
}

#[component]
pub fn PostMortemPageView() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let mode = Memo::new(move |_| {
        let name = query.read().get("for").unwrap_or_default();
        let profile = AUDIENCES.into_iter().find(|profile| audience_name(*profile) == name);
        let is_preview = query.read().get_str("view") == Some("preview");
        Mode { profile: profile.unwrap_or_default(), is_preview }
    });
    let page = resource(
        move || (slug.get(), mode.get()),
        move |(slug, mode)| {
            read_report_screen(slug, mode.profile, mode.is_preview, fetched_time(query))
        },
    );
    in_frame(page, || Tab::PostMortem, move |context, initial| render(context, mode.get(), initial))
}

fn render(context: PageContext, mode: Mode, initial: ReportScreen) -> AnyView {
    let FollowedScreen { screen, catch_up } = follow_screen(context, mode, initial);
    let editor = Editor::new(context, screen, catch_up);
    let preview = Memo::new(move |_| screen.read().preview.clone());
    let page = Memo::new(move |_| preview.read().page.clone());
    let numbers = Memo::new(move |_| preview.read().numbers.clone());
    let gaps = Memo::new(move |_| preview.read().gaps.clone());
    let retractions = Memo::new(move |_| preview.read().later_retractions.clone());
    let chips = Signal::from(Memo::new(move |_| page.read().chips.clone()));
    let writes = Memo::new(move |_| context.can_write());
    view! {
        <main id="main" class="page stack" tabindex="-1" on:click=move |event| editor.follow_link(&event)>
            <header class="page-header screen-only">
                <h1>"Post-mortem"</h1>
                {move || render_badge(&page.read(), &retractions.read())}
                <span class="meta needs-script wide-only" hidden=move || !editor.is_on.get()>
                    "Click any text to edit it."
                </span>
                <div class="cluster push">
                    {audience_switch(context, mode)}
                    {move || writes.get().then(|| render_author_links(context, mode))}
                    {render_main_actions(context, preview, page, writes)}
                </div>
            </header>
            <div class="with-rail">
                {render_sheet(editor, preview, page, writes)}
                <div class="stack report-rail screen-only">
                    {offer_status_change(context, gaps)}
                    {render_detected_changes(context)}
                    {move || editor.is_on.get().then(|| render_rail(editor))}
                    <OpenPoints context page numbers gaps screen=editor.screen/>
                    {(mode.profile != Profile::Internal).then(|| view! { <Aliases page/> })}
                    {move || (!editor.is_on.get()).then(|| view! { <FollowUps page chips writes/> })}
                    {render_versions(page, writes, retractions)}
                </div>
            </div>
        </main>
    }
    .into_any()
}

fn render_author_links(context: PageContext, mode: Mode) -> AnyView {
    if mode.profile == Profile::Customer {
        return dialog_button("Review text", "button", "customer-text", &[]);
    }
    let other = Mode { is_preview: !mode.is_preview, ..mode }.to_url(context);
    view! {
        <a class="button" href=other>{if mode.is_preview { "Edit" } else { "Preview" }}</a>
        {dialog_button("Ask for review", "button", "ask-for-review", &[])}
    }
    .into_any()
}

fn render_main_actions(
    context: PageContext,
    preview: Memo<PostMortemPreview>,
    page: Memo<PostMortemPage>,
    writes: Memo<bool>,
) -> AnyView {
    let appendices = Memo::new(move |_| preview.read().appendices.clone());
    let draft = Memo::new(move |_| preview.read().customer_draft.clone());
    let params = [("for", audience_name(page.read_untracked().profile))];
    let publish = move || {
        writes.get().then(|| dialog_button("Publish", "button primary", "publish", &params))
    };
    // Printing or copying would export a draft that nobody has accepted.
    let render = move || match draft.get() {
        Some(draft) => writes.get().then(|| render_accept_button(draft)),
        None => Some((export_menu(context, page, appendices, writes), publish).into_any()),
    };
    render.into_any()
}

fn render_sheet(
    editor: Editor,
    preview: Memo<PostMortemPreview>,
    page: Memo<PostMortemPage>,
    writes: Memo<bool>,
) -> AnyView {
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
    let sheet = move || {
        if editor.is_on.get() {
            untrack(|| render_draft(editor, page, html))
        } else {
            view! { <article class=class id=PREVIEW_ID inner_html=html></article> }.into_any()
        }
    };
    view! {
        <div class="stack">
            {move || render_status_notice(status.get()?, writes.get())}
            {move || preview.with(render_version_warning)}
            {move || preview.with(render_secret_warning)}
            {move || preview.with(render_rewording_request)}
            {move || preview.read().untitled_chart.filter(|_| writes.get()).map(render_title_request)}
            {sheet}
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

struct FollowedScreen {
    screen: Memo<ReportScreen>,
    /// Takes the last event of a save, which may be known before it arrives as a live update.
    catch_up: Callback<u64>,
}

/// Only the server has the evidence, so it renders the screen again after each change. It keeps
/// the proofs and the checked numbers in its caches.
fn follow_screen(context: PageContext, mode: Mode, initial: ReportScreen) -> FollowedScreen {
    let live = use_context::<Live>().unwrap_or_default();
    let is_past = Memo::new(move |_| live.past.is_on());
    let revision = RwSignal::new(Revision::new(initial.preview.page.document.seq));
    let screen = reloading(initial, move || {
        revision.track();
        let at = if is_past.get() { live.past.at.get_untracked() } else { None };
        let response = read_report_screen(context.slug(), mode.profile, mode.is_preview, at);
        async move { Ok(response.await?.view) }
    });
    follow_revision(live, context.slug(), revision);
    let catch_up = Callback::new(move |seq| {
        if revision.get_untracked().seq < seq {
            revision.write().seq = seq;
        }
    });
    FollowedScreen { screen, catch_up }
}

fn audience_switch(context: PageContext, mode: Mode) -> AnyView {
    let links = AUDIENCES.map(|profile| {
        let href = Mode { profile, ..mode }.to_url(context);
        let current = (profile == mode.profile).then_some("true");
        view! { <a href=href aria-current=current>{audience_label(profile)}</a> }
    });
    view! { <div class="segmented" role="group" aria-label="Audience">{links.collect_view()}</div> }
        .into_any()
}
