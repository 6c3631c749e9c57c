//! Loads a page that belongs to no incident.

use super::loading::render_loading;
use super::site::{SiteFrame, page_error};
use crate::api::read::load_site_frame;
use crate::ui::form::CommandSeed;
use crate::ui::reactive::Loaded;
use crate::ui::time::provide_clock;
use futures::FutureExt;
use futures::future::BoxFuture;
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::records::Incidents;

/// A page's own data, after the user, sources and clock.
pub(crate) type SitePage<T> = Result<(Incidents, T), ApiError>;

pub(crate) async fn load_site_page<T>(
    data: impl Future<Output = Result<T, ApiError>>,
) -> SitePage<T> {
    Ok((load_site_frame().await?, data.await?))
}

/// Renders `body` inside the site's frame once `page` has loaded.
pub(crate) fn in_site_frame<T>(
    title: &'static str,
    page: Loaded<SitePage<T>>,
    body: fn(Incidents, T) -> AnyView,
) -> AnyView
where
    T: Clone + Send + Sync + 'static,
{
    let load = move || {
        async move {
            let (site, data) = page.await?;
            Ok::<_, ApiError>((site, Box::new(move |site: Incidents| body(site, data)) as Body))
        }
        .boxed()
    };
    render_when_loaded(title, Box::new(load))
}

/// A page's content without the type of its data, so that the frame is compiled once.
type Body = Box<dyn FnOnce(Incidents) -> AnyView + Send>;
type PageLoader = Box<dyn Fn() -> BoxFuture<'static, SitePage<Body>> + Send + Sync>;

fn render_when_loaded(title: &'static str, load: PageLoader) -> AnyView {
    let render = move |(site, body): (Incidents, Body)| {
        provide_clock(site.now);
        provide_context(CommandSeed(site.command_seed.clone()));
        let (me, demo) = (site.me.clone(), site.demo.clone());
        view! { <SiteFrame me demo title>{untrack(|| body(site))}</SiteFrame> }.into_any()
    };
    let content = move || {
        let page = load();
        Suspend::new(
            async move { page.await.map_or_else(|error| page_error(error).into_any(), render) },
        )
    };
    view! { <Transition fallback=render_loading>{content}</Transition> }.into_any()
}
