# Rules for ProGuard and R8.

# The codec reads the components, accessors and constructors of the protocol's records by reflection,
# the element types of their lists, and the variants of sealed interfaces.
-keepattributes Record,Signature,PermittedSubclasses,InnerClasses,EnclosingMethod
-keep class io.raftlock.protocol.** extends java.lang.Record { *; }
-keep interface io.raftlock.protocol.**

# EnumSet and EnumMap call values() by reflection.
-keepclassmembers enum io.raftlock.**,io.netty.** { public static **[] values(); }

# Netty has no rules of its own. It finds fields, methods and the constructors of channels by name,
# and reads the annotations of handlers.
-keepattributes RuntimeVisibleAnnotations
-keep @interface io.netty.**
-keepclassmembers class io.netty.** { <fields>; }
-keepclassmembers class * implements io.netty.channel.Channel { public <init>(); }
-keepclassmembers class io.netty.buffer.**,io.netty.util.ReferenceCountUtil { <methods>; }
-keep class io.raftlock.** implements io.netty.channel.ChannelHandler
-keepclassmembers class * implements io.netty.channel.ChannelHandler { public <methods>; }

# Optional dependencies of the client and of Netty.
-dontwarn io.micrometer.**
-dontwarn org.jspecify.**
-dontwarn io.netty.**

# ProGuard's optimizer fails on code that refers to missing optional classes.
-keepclassmembers,includecode,allowshrinking,allowobfuscation class io.netty.** { <methods>; }
