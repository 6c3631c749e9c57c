//! Keeps concurrent requests apart, and turns a panic into a 500 response.
//!
//! Leptos keeps the current reactive owner and its arena in thread-locals, and does not restore
//! them everywhere after an `await`. A request that resumed on a thread last used by another would
//! read that request's signals and be disposed along with it.

use super::evidence::error_response;
use any_spawner::{CustomExecutor, Executor};
use axum::Router;
use axum::extract::Request;
use axum::middleware::{self, Next};
use axum::response::Response;
use core_services::failed;
use futures::FutureExt;
use futures::future::{BoxFuture, LocalBoxFuture};
use leptos::prelude::Owner;
use std::any::Any;
use std::future::poll_fn;
use std::panic::AssertUnwindSafe;
use std::pin::pin;
use tokio_util::sync::CancellationToken;
use tower_http::catch_panic::CatchPanicLayer;

tokio::task_local! {
    /// Cancelled when a task that Leptos spawned for the current request panics.
    static PANICKED: CancellationToken;
}

/// Must be called before Leptos installs its default executor, which it does when listing routes.
pub(super) fn install_executor() {
    // Fails only if the process already has an executor.
    let _ = Executor::init_custom_executor(RequestExecutor);
}

/// Isolates every request to `routes`.
pub(super) fn isolate<S: Clone + Send + Sync + 'static>(routes: Router<S>) -> Router<S> {
    routes
        .layer(middleware::from_fn(run_isolated))
        .layer(CatchPanicLayer::custom(|_: Box<dyn Any + Send>| report_panic()))
}

async fn run_isolated(request: Request, next: Next) -> Response {
    let panicked = CancellationToken::new();
    let response = PANICKED.scope(panicked.clone(), keep_owner(next.run(request)));
    panicked.run_until_cancelled(response).await.unwrap_or_else(report_panic)
}

/// Starts `future` under an empty owner, and resumes it under whichever owner was current when it
/// yielded.
async fn keep_owner<T>(future: impl Future<Output = T>) -> T {
    let empty = Owner::default();
    let mut current: Option<Owner> = None;
    let mut future = pin!(future);
    poll_fn(|context| {
        current.take().as_ref().unwrap_or(&empty).with(|| {
            let poll = future.as_mut().poll(context);
            current = Owner::current();
            poll
        })
    })
    .await
}

fn report_panic() -> Response {
    error_response(&failed(std::io::Error::other("panicked; the message is on standard error")))
}

/// Leptos loads a page's data in separate tasks. Unless told that one has panicked, the page would
/// wait forever.
struct RequestExecutor;

impl CustomExecutor for RequestExecutor {
    fn spawn(&self, task: BoxFuture<'static, ()>) {
        let panicked = PANICKED.try_with(CancellationToken::clone).unwrap_or_default();
        tokio::spawn(PANICKED.scope(panicked.clone(), async move {
            if AssertUnwindSafe(task).catch_unwind().await.is_err() {
                panicked.cancel();
            }
        }));
    }

    fn spawn_local(&self, task: LocalBoxFuture<'static, ()>) {
        tokio::task::spawn_local(task);
    }

    fn poll_local(&self) {}
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::routing::get;
    use leptos::prelude::{GetValue, StoredValue, provide_context, use_context};
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::{TcpListener, TcpStream};

    #[tokio::test]
    async fn interleaved_requests_keep_their_own_values_and_context() {
        let render = |name: &'static str| async move {
            let _root = Owner::new_root(None);
            let stored = StoredValue::new(name);
            provide_context(name);
            tokio::task::yield_now().await;
            (stored.try_get_value(), use_context::<&'static str>())
        };
        let seen = tokio::join!(keep_owner(render("first")), keep_owner(render("second")));
        assert_eq!(seen, ((Some("first"), Some("first")), (Some("second"), Some("second"))));
    }

    #[tokio::test]
    async fn a_panic_in_a_handler_or_its_data_task_returns_500() {
        async fn fail() {
            panic!("expected by the test");
        }
        async fn fail_in_task() {
            Executor::spawn(fail());
            std::future::pending::<()>().await;
        }
        install_executor();
        let routes: Router =
            isolate(Router::new().route("/handler", get(fail)).route("/task", get(fail_in_task)));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(axum::serve(listener, routes).into_future());
        for path in ["/handler", "/task"] {
            let mut connection = TcpStream::connect(address).await.unwrap();
            connection.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes()).await.unwrap();
            let mut response = String::new();
            connection.read_to_string(&mut response).await.unwrap();
            assert!(response.starts_with("HTTP/1.0 500"), "{path}: {response}");
        }
    }
}
