//! The `inquest` program: HTTP routes, the command line and the demo, on top of the engine.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `oidc` | The OpenID Connect client |
//! | `http` | Routes and middleware |
//! | `demo` | The incidents of the demo |
//! | `serve` | Startup, background tasks and shutdown |
//! | `cli` | The command line, with one module per subcommand |

pub mod cli;
pub mod demo;
pub mod http;
mod oidc;
mod serve;
